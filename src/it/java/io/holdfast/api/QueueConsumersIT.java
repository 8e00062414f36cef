package io.holdfast.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.SharedCluster;
import io.holdfast.testing.Eventually;
import io.holdfast.web.Http;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests that every node reports the receives that wait on the others. */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class QueueConsumersIT {

    @Test
    void everyNodeSeesAllWaitingConsumers() {
        var launcher = SharedCluster.launcher();
        var nodes = Stream.of(1, 2, 3)
                .map(node -> new Http(launcher.httpPort(node)))
                .toList();
        var queue = "/api/v1/queues/consumed-" + UUID.randomUUID();
        assertThat(nodes.getFirst()
                        .put(queue, "{}", "Holdfast-Routing", "forward")
                        .status())
                .isEqualTo(201);
        var isDone = new AtomicBoolean();
        try (var workers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var node : List.of(nodes.get(1), nodes.get(2), nodes.get(2))) {
                workers.execute(() -> {
                    while (!isDone.get()) {
                        node.post(queue + "/receive?consumer=worker&wait=2s", "{}");
                    }
                });
            }
            try {
                for (var node : nodes) {
                    awaitResponse(node, queue + "/stats", "\"waiters\":3,\"missingNodes\":[]");
                    awaitResponse(
                            node,
                            queue + "/consumers",
                            "\"consumer\":\"worker\",\"waiting\":3",
                            "\"nodes\":[\"n2\",\"n3\"]");
                }
            } finally {
                isDone.set(true);
            }
        }
        nodes.getFirst().delete(queue, "Holdfast-Routing", "forward");
    }

    private static void awaitResponse(Http node, String path, String... fragments) {
        var wanted = List.of(fragments);
        Eventually.until(
                Duration.ofMinutes(1),
                path + " to contain " + wanted,
                () -> node.get(path).text(),
                text -> wanted.stream().allMatch(text::contains));
    }
}
