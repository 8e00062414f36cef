package io.holdfast.queue.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Tests which queues get labels of their own if the limit is two. */
@EdgeTest
class QueueLabelsTest {

    private final String prefix = UUID.randomUUID() + "-";
    private final InMemoryCoordinationGroup coordination;
    private final ShardRouter router;
    private final Http http;

    QueueLabelsTest(
            @Autowired InMemoryCoordinationGroup coordination,
            @Autowired ShardRouter router,
            @LocalServerPort int port) {
        coordination.lead();
        this.coordination = coordination;
        this.router = router;
        http = new Http(port);
    }

    @Test
    void neitherNewNorTemporaryQueuesDisplaceALabel() {
        var session = http.post("/api/v1/sessions", "{\"name\":\"pod\",\"ttl\":\"10m\"}")
                .string("session");
        create("a", "{\"session\":\"" + session + "\"}");
        List.of("z", "y", "b").forEach(name -> create(name, "{}"));

        assertThat(labels()).containsExactly("z", "y", "(others)", "(temporary)");
    }

    @Test
    void boundedNumberOfFurtherQueuesAreNamedWhileTheyNeedAttention() {
        List.of("a", "b", "c", "d", "e", "f").forEach(name -> create(name, "{\"messagesMax\":1}"));
        List.of("d", "e", "f").forEach(name -> http.post(path(name) + "/messages", "{}"));
        assertThat(labels()).containsExactly("a", "b", "(others)", "d", "e", "(others)");

        http.put(path("d"), "{}");

        assertThat(labels()).containsExactly("a", "b", "(others)", "(others)", "e", "f");
    }

    private String path(String name) {
        return "/api/v1/queues/" + prefix + name;
    }

    private void create(String name, String settings) {
        assertThat(http.put(path(name), settings).status()).isEqualTo(201);
    }

    private List<String> labels() {
        var labels = new QueueLabels(2);
        return QueueLabels.byPrecedence(coordination).stream()
                .filter(queue -> queue.queue().value().startsWith(prefix))
                .map(queue -> labels.assign(queue, List.of(ShardFigures.read(router, queue, ShardRouter.of(queue, 0)))))
                .map(label -> label.replace(prefix, ""))
                .toList();
    }
}
