package io.holdfast.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class CorrectionsTest {

    /** A correction with a misspelt request name would be silently ignored. */
    @Test
    void everyCorrectionMatchesAReleasedExpectation() throws IOException {
        var folder = ReleasedVersion.requests(ReleasedVersion.COMMITS.getFirst());

        assertThat(Corrections.read().all()).isNotEmpty().allSatisfy(correction -> {
            assertThat(correction.reason()).isNotBlank();
            var name = correction.request().replaceFirst(": .*", "");
            if (name.endsWith(".http")) {
                var alone = new Corrections(List.of(correction));
                assertThat(HttpFile.read(folder.resolve(name)).examples())
                        .anyMatch(example -> !alone.apply(name + ": " + example.title(), example)
                                .equals(example));
            }
        });
    }
}
