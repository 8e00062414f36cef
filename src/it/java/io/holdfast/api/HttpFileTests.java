package io.holdfast.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.SharedCluster;
import io.holdfast.web.ApiAnswers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicContainer;
import org.junit.jupiter.api.DynamicTest;

/**
 * Turns a folder of request files into tests: sends each request to a three-node cluster in order, and checks its
 * response.
 */
final class HttpFileTests {

    private static final Duration RETRY_LIMIT = Duration.ofSeconds(30);
    private static final long POLL_MILLIS = 200;
    private static final String NO_LEADER = "urn:holdfast:problem:no-leader";

    /** URLs whose reads are not linearizable: they show the local view of a node. */
    private static final Pattern LOCAL_VIEW = Pattern.compile("/(?:cluster|events|actuator|manage|readyz)\\b");

    private final Launcher launcher;
    private final Corrections corrections;
    private @Nullable ApiAnswers contract;

    HttpFileTests(Launcher launcher, Corrections corrections) {
        this.launcher = launcher;
        this.corrections = corrections;
    }

    /** Validates all subsequent responses against the OpenAPI document. */
    HttpFileTests under(ApiAnswers promised) {
        contract = promised;
        return this;
    }

    List<DynamicContainer> of(Path folder) throws IOException {
        return of(folder, _ -> true);
    }

    List<DynamicContainer> of(Path folder, Predicate<Path> isWanted) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(path -> path.toString().endsWith(".http"))
                    .filter(isWanted)
                    .sorted()
                    .map(this::container)
                    .toList();
        }
    }

    private DynamicContainer container(Path path) {
        try {
            var name = path.getFileName().toString();
            var file = HttpFile.read(path);
            var variables = Map.of("n1", node(1), "n2", node(2), "n3", node(3), "run", nameSuffix(path));
            var client = new ExampleClient(file, variables).under(contract);
            return DynamicContainer.dynamicContainer(
                    name,
                    file.examples().stream()
                            .map(example -> test(
                                    client,
                                    corrections.apply(name + ": " + example.title(), example),
                                    example.equals(file.examples().getFirst()))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Replaces the timestamp in resource names with a fixed number for each file. Names determine placement, and some
     * examples expect their keys to be in different partitions.
     */
    static String nameSuffix(Path file) {
        var folderAndName = file.getParent().getFileName() + "/" + file.getFileName();
        return Integer.toUnsignedString(folderAndName.hashCode());
    }

    private DynamicTest test(ExampleClient client, HttpExample example, boolean isFirst) {
        return DynamicTest.dynamicTest(example.title(), () -> {
            if (isFirst) {
                SharedCluster.awaitStable(); // the previous file may have restarted a node
            }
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
