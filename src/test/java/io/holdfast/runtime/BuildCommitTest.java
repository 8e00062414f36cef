package io.holdfast.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BuildCommitTest {

    @ParameterizedTest
    @CsvSource({
        "aaa, bbb, ccc, aaa",
        "'', bbb, ccc, bbb",
        "@holdfast.commit@, $Format:%H$, ccc, ccc",
        "'', $Format:%H$, @git.commit.id@,"
    })
    void theFirstValueThatWasFilledInIsTheCommit(String specified, String archive, String checkout, String expected) {
        var recorded = new Properties();
        recorded.putAll(Map.of("specified", specified, "archive", archive, "checkout", checkout));

        assertThat(BuildCommit.from(recorded).orElse(null)).isEqualTo(expected);
    }
}
