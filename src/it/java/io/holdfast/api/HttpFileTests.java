package io.holdfast.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.SharedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;

/**
 * Turns request files into tests: sends each request to a three-node cluster in order, and checks its
 * response.
 */
final class HttpFileTests {

    static final Path FOLDER = Path.of("http-tests");
    static final String STORY = "story.http";

    private static final Duration RETRY_LIMIT = Duration.ofSeconds(30);
    private static final long POLL_MILLIS = 200;
    private static final String NO_LEADER = "urn:holdfast:problem:no-leader";

    /** URLs whose reads are not linearizable: they show the local view of a node. */
    private static final Pattern LOCAL_VIEW = Pattern.compile("/(?:cluster|events|actuator|manage|readyz)\\b");

    private final Launcher launcher;
    private final UnaryOperator<ExampleClient> setup;

    /** @param setup configures the client of each file */
    HttpFileTests(Launcher launcher, UnaryOperator<ExampleClient> setup) {
        this.launcher = launcher;
        this.setup = setup;
    }

    /** The story runs last, because leaders still move after it has restarted a node. */
    List<DynamicContainer> of(List<Path> files) {
        return files.stream()
                .sorted(Comparator.comparing(file -> file.endsWith(STORY)))
                .map(this::container)
                .toList();
    }

    private DynamicContainer container(Path path) {
        try {
            var file = HttpFile.read(path);
            var variables = Map.of("n1", node(1), "n2", node(2), "n3", node(3), "run", nameSuffix(path));
            var client = setup.apply(new ExampleClient(file, variables));
            return DynamicContainer.dynamicContainer(
                    path.getFileName().toString(),
                    file.examples().stream()
                            .map(example -> test(client, example))
                            .onClose(client::close));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Replaces the timestamp in resource names with a fixed number for each file. Names determine placement, and some
     * examples expect their keys to be in different data groups.
     */
    static String nameSuffix(Path file) {
        var folderAndName = file.getParent().getFileName() + "/" + file.getFileName();
        return Integer.toUnsignedString(folderAndName.hashCode());
    }

    private DynamicTest test(ExampleClient client, HttpExample example) {
        return DynamicTest.dynamicTest(example.title(), () -> {
            assertThat(example.expectations())
                    .as("every example must have an expectation")
                    .isNotEmpty();
            if (!example.after().isEmpty()) {
                var done = launcher.shell(SharedCluster.COMMAND_LIMIT, example.after());
                assertThat(done.exitCode()).as(done.output()).isZero();
            }
            assertThat(answered(client, example))
                    .as(example.method() + " " + example.url())
                    .isEmpty();
        });
    }

    /**
     * Retries while the effect of a command is still propagating, a node's local view lags, or there is no leader.
     * Nothing was changed in those cases, so any client would retry too.
     */
    static List<String> answered(ExampleClient client, HttpExample example) throws IOException, InterruptedException {
        var wrong = client.run(example);
        boolean mayLag = !example.after().isEmpty()
                || (example.method().equals("GET")
                        && LOCAL_VIEW.matcher(example.url()).find());
        long deadline = System.nanoTime() + RETRY_LIMIT.toNanos();
        while (!wrong.isEmpty() && System.nanoTime() - deadline < 0) {
            if (!mayLag && wrong.stream().noneMatch(line -> line.contains(NO_LEADER))) {
                return wrong;
            }
            Thread.sleep(POLL_MILLIS);
            wrong = client.run(example);
        }
        return wrong;
    }

    private String node(int number) {
        return "http://127.0.0.1:" + launcher.httpPort(number);
    }
}
