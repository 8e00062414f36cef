package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.holdfast.client.FakeNode.Answer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class QueueManagementTest extends FakeNodeFixture {

    @Test
    void listFollowsCursorsUpToItsLimit() {
        var rows = List.of(Map.of("queue", "q", "stats", Map.of("dead", 2, "unavailableGroups", List.of(1))));
        node.on(
                "/queues",
                call -> Answer.json(
                        200, Map.of("queues", rows, "cursor", call.target().endsWith("&cursor=a%26b") ? "" : "a&b")));
        var queue = new QueueSummary("q", "", 0, 0, 0, 2, 0, false, false);
        assertEquals(List.of(queue, queue), holdfast.queues(QueueQuery.all()));
        assertEquals(List.of(queue), holdfast.queues(QueueQuery.all().limit(1)));
        var large = QueueQuery.all().limit(100);
        assertEquals(List.of(queue, queue), holdfast.queues(large));
        var target = node.calls("/queues").get(3).target();
        assertEquals("limit=50", target.substring(target.indexOf("limit=")));
    }

    @Test
    void continuedPurgeKeepsItsGroup() {
        node.on(
                "/purge",
                Answer.json(200, Map.of("purged", 2, "more", true, "upTo", List.of("0-8"))),
                Answer.json(200, Map.of("purged", 1)));
        assertEquals(3, holdfast.queue("jobs").purgeGroup("a"));
        assertEquals(
                Map.of("group", "a", "upTo", List.of("0-8")),
                node.calls("/purge").get(1).json().members());
    }

    @Test
    void updatedRateResetsAnEarlierBurst() {
        node.on("/jobs", Answer.json(200, Map.of()));
        holdfast.queue("jobs").update(QueueSettings.defaults().rate(Rate.of(2, Duration.ofSeconds(1))));
        assertEquals(
                "{rate={count=2, per=1000ms, burst=null}}",
                node.calls("/jobs").get(0).json().members().toString());
    }
}
