package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The queues of {@code StoreWorkload} in their real size, on three nodes that are started with {@code java -jar}. */
@Timeout(2_400)
class BacklogTrial {

    private static final Path JAR =
            Path.of(System.getProperty("holdfast.jar", "target/holdfast.jar")).toAbsolutePath();
    private static final String NODE = "n1";
    private static final int BATCH = 100;

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    @Test
    void backlogsSurviveAStoppedConsumerAndARepeatedlyDeletedQueue() {
        var plan = new ClusterPlan("backlog", 3, JAR, List.of(), Map.of("holdfast.data-groups", "1"));
        var cluster = ARTIFACTS.of(ProcessCluster.open(plan));
        try (var api = new RetryingClient(cluster)) {
            var busy = new Backlog(api, "/queues/orders", 16_384);
            var idle = new Backlog(api, "/queues/archive", 416);
            for (int batch = 0; batch < 1_800; batch++) {
                idle.send();
            }
            for (int turn = 0; turn < 500; turn++) {
                busy.send();
                if (turn >= 20 && turn < 140) {
                    busy.consume();
                }
                if (turn % 10 == 0) {
                    api.put(NODE, "/queues/replies", Map.of());
                    api.delete(NODE, "/queues/replies");
                }
            }

            busy.drain();
            idle.drain();
            assertThat(cluster.names()).allMatch(cluster::isRunning);
            api.awaitMatching(NODE);
        }
    }

    /** A queue of numbered messages, which must arrive complete and in order. */
    private static final class Backlog {
        private final RetryingClient api;
        private final String path;
        private final int bytes;
        private int sent;
        private int received;

        Backlog(RetryingClient api, String path, int bytes) {
            this.api = api;
            this.path = path;
            this.bytes = bytes;
            api.put(NODE, path, Map.of());
        }

        void send() {
            var messages = IntStream.range(sent, sent + BATCH).mapToObj(number -> Map.of("text", text(number)));
            api.post(NODE, path + "/messages/batch", Map.of("messages", messages.toList()));
            sent += BATCH;
        }

        void consume() {
            var messages =
                    api.post(NODE, path + "/receive", Map.of("max", BATCH)).path("messages");
            assertThat(messages).as("%s after %d of %d", path, received, sent).isNotEmpty();
            messages.forEach(
                    message -> assertThat(message.path("body").asString()).isEqualTo(text(received++)));
            api.post(NODE, path + "/settle", Map.of("acks", messages.findValuesAsString("receipt")));
        }

        void drain() {
            while (received < sent) {
                consume();
            }
        }

        private String text(int number) {
            return "%032d".formatted(number).repeat(bytes / 32);
        }
    }
}
