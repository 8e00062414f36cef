package io.holdfast.cli.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import io.holdfast.cli.core.Digests;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AuditCommandTest extends CommandTest {

    private final List<String> lines = new ArrayList<>();
    private String lastHash = "00";

    @BeforeEach
    void chainLines() {
        for (int number = 9; number <= 12; number++) {
            lines.add("{\"previous\":\"" + lastHash + "\",\"number\":" + number + ",\"principal\":\"Zoë\"}\n");
            lastHash = HexFormat.of()
                    .formatHex(Digests.sha256().digest(lines.getLast().getBytes(UTF_8)));
        }
    }

    @Test
    void filesAreVerifiedInTheOrderOfTheirLines() throws IOException {
        Files.writeString(home.resolve("old"), lines.get(0));
        Files.writeString(home.resolve("new"), String.join("", lines.subList(1, 4)));
        Files.writeString(home.resolve("empty"), "");

        assertThat(run("audit verify empty new old")).isEqualTo(new Outcome(0, """
                old: 1 lines follow one another.
                new: 3 lines follow one another.
                empty: 0 lines follow one another.
                The last one hashes to %s: where that was written down elsewhere, nothing was cut off the end.
                """.formatted(lastHash)));
    }

    @Test
    void modifiedMissingOrIncompleteLineIsFound() throws IOException {
        assertThat(refusalOf(lines.get(0).replace("Zoë", "Zoe") + lines.get(1)))
                .contains("line 2 breaks the hash chain");
        assertThat(refusalOf(lines.get(0) + lines.get(1) + lines.get(3))).contains("line 3 breaks the hash chain");
        assertThat(refusalOf(lines.get(0) + lines.get(1).strip())).contains("the last line is incomplete");
    }

    private String refusalOf(String log) throws IOException {
        Files.writeString(home.resolve("log"), log);
        var outcome = run("audit verify log");
        assertThat(outcome.exitCode()).isOne();
        return outcome.output();
    }
}
