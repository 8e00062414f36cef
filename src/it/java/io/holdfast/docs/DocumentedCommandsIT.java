package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.SharedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Runs the documented commands page by page on one three-node cluster, and compares their output with the documented
 * output. The cluster starts empty, like a new user's, and some pages add nodes to it. {@link
 * DocumentedCommands#NOT_RUN} lists the commands that cannot run here.
 */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST + 1)
@Tag(Lane.INTERFACES)
class DocumentedCommandsIT {

    /** The pages that a reader follows from top to bottom. None of their commands is retried. */
    private static final Path WALKTHROUGHS = Path.of("docs", "start");

    /** Read-only commands. Other pages retry them, because an earlier command may not have taken effect yet. */
    private static final Pattern READS =
            Pattern.compile("(?s)\\./holdfast (?:status|doctor|up\\b|mirror$).*|curl (?!.*(?: --json| -X| -d)).*");

    private static final Duration EFFECT_MAX = Duration.ofSeconds(30);
    private static final long PAUSE_MILLIS = 500;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Pattern PORT = Pattern.compile("(localhost|127\\.0\\.0\\.1):808([0-9])");

    /** Makes {@code curl} fail on an HTTP error status. */
    private static final String STRICT_CURL = "curl() { command curl --fail-with-body \"$@\"; }\n";

    private static final Pattern SHOWS_ERROR = Pattern.compile("\"status\":4|HTTP/1.1 4");

    private static Launcher launcher;

    @BeforeAll
    static void up() {
        launcher = SharedCluster.emptied();
    }

    @TestFactory
    Stream<DynamicContainer> documentedCommandsProduceTheDocumentedOutput() throws IOException {
        // The stream is lazy: a page's tests are created after those of the previous page have run.
        return DocumentedCommands.byPage().entrySet().stream().map(page -> {
            SharedCluster.awaitStable();
            var output = new ShownOutput();
            return DynamicContainer.dynamicContainer(
                    page.getKey().toString(),
                    page.getValue().stream()
                            .filter(DocumentedCommands::runs)
                            .map(example -> DynamicTest.dynamicTest(example.title(), () -> check(example, output))));
        });
    }

    private static void check(ShellExample example, ShownOutput output) throws InterruptedException {
        var command = PORT.matcher(output.withRealIds(example.command())).replaceAll(DocumentedCommandsIT::port);
        var wrong = run(command, example, output);
        long end = System.nanoTime() + EFFECT_MAX.toNanos();
        while (!wrong.isEmpty()
                && !example.page().startsWith(WALKTHROUGHS)
                && System.nanoTime() < end
                && READS.matcher(command).matches()) {
            Thread.sleep(PAUSE_MILLIS);
            wrong = run(command, example, output);
        }

        assertThat(wrong).as(command).isEmpty();
    }

    private static List<String> run(String command, ShellExample example, ShownOutput output) {
        boolean handlesErrors =
                example.isScript() || SHOWS_ERROR.matcher(example.output()).find();
        var ran = launcher.shell(LIMIT, "set -o pipefail\n" + (handlesErrors ? "" : STRICT_CURL) + command);
        return ran.exitCode() == 0
                ? output.differences(example.output(), ran.output().strip())
                : List.of("ends with " + ran.exitCode() + " and prints " + ran.output());
    }

    /** Maps a documented port to that of the test node. Port 8080, used for a single node, maps to n1. */
    private static String port(MatchResult found) {
        int node = Math.max(1, Integer.parseInt(found.group(2)));
        return found.group(1) + ":" + launcher.httpPort(node);
    }
}
