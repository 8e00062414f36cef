package io.holdfast.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.SharedCluster;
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
                nodes.forEach(node -> await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                    assertThat(node.get(queue + "/stats").text()).contains("\"waiters\":3,\"missingNodes\":[]");
                    assertThat(node.get(queue + "/consumers").text())
                            .contains("\"consumer\":\"worker\",\"waiting\":3", "\"nodes\":[\"n2\",\"n3\"]");
                }));
            } finally {
                isDone.set(true);
            }
        }
        nodes.getFirst().delete(queue, "Holdfast-Routing", "forward");
    }
}
