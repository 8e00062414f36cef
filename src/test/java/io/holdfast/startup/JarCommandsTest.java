package io.holdfast.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.runtime.BuildCommit;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JarCommandsTest {

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    private OptionalInt run(String line) {
        var stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        return JarCommands.run(List.of(line.split(" ")), stream, stream);
    }

    @ParameterizedTest
    @CsvSource({
        "--help, 0, Usage:",
        "--server.port=1 -h, 0, Usage:",
        "backup save --from-disk data --help, 0, Usage:",
        "backup save --from-disk data file --drop-from, 2, needs GROUP:INDEX",
        "backup save --from-disk data file --drop-from data-0:-1, 2, needs GROUP:INDEX",
        "backup save --from-disk data file --drop-from=data-0:1 --drop-from data-0:2, 2, once for each group",
        "backup save --from-disk data --drop-from data-0:1, 2, --from-disk DIR... FILE",
        "backup save data file --drop-from data-0:1, 2, --from-disk DIR... FILE",
        "--version, 0, holdfast",
        "status, 2, argument 1 must",
        "disposable 8080, 2, argument 2 must",
        "disposable --holdfast.node.dataDir=data, 2, remove --holdfast.node.dataDir",
        "disposable --holdfast.cluster.join[0]=127.0.0.1:1, 2, remove --holdfast.cluster.join",
        "disposable --spring.config.import=node.yaml, 2, remove --spring.config.import",
        "--hlep, 2, see --help",
        "--server.port 9000, 2, argument 2 must"
    })
    void theseArgumentsStartNoNode(String line, int exitCode, String text) {
        assertThat(run(line)).hasValue(exitCode);
        assertThat(output.toString(StandardCharsets.UTF_8)).contains(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "--debug", "--server.port=1 --holdfast.cluster.join="})
    void propertiesStartANode(String line) {
        assertThat(run(line)).isEmpty();
    }

    @Test
    void pipedVersionHasCommitAndFeatureLevelOnlyIfVerbose() {
        run("version");
        run("version --verbose");

        var plain = "holdfast " + JarCommands.version();
        var details = " (commit %s, feature level %s)"
                .formatted(BuildCommit.current().orElse("unknown"), FeatureBound.CURRENT);
        assertThat(output.toString(StandardCharsets.UTF_8).lines()).containsExactly(plain, plain + details);
    }

    @Test
    void theHelpNamesOnlyExistingProperties() {
        run("--help");

        assertThat(Pattern.compile("--(holdfast[^=]+)=")
                        .matcher(output.toString(StandardCharsets.UTF_8))
                        .results()
                        .map(match -> match.group(1)))
                .isNotEmpty()
                .isSubsetOf(KnownProperties.load().names());
    }
}
