package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests which node receives a request. The follower is listed first. */
@Timeout(60)
class RoutingTest {

    private FakeNode follower;
    private FakeNode leader;
    private Nodes nodes;
    private ClusterClient cluster;

    @BeforeEach
    void start() throws IOException {
        follower = new FakeNode();
        leader = new FakeNode();
        nodes = new Nodes(List.of(URI.create(follower.address()), URI.create(leader.address())));
        cluster = new ClusterClient(nodes, KeySource.NONE, () -> null, Duration.ofMinutes(5));
        cluster.send(Request.get("/start"));
        eventually(() -> nodes.all.stream().allMatch(node -> node.health == Nodes.Health.READY));
    }

    @AfterEach
    void stop() {
        cluster.close();
        follower.close();
        leader.close();
    }

    private boolean changeReaches(FakeNode node) {
        return cluster.send(Request.post("/change", Map.of()))
                .header("Holdfast-Node")
                .equals(node.address());
    }

    private boolean readReaches(FakeNode node) {
        return cluster.send(Request.get("/read")).header("Holdfast-Node").equals(node.address());
    }

    @Test
    void changesGoToTheLeaderThatAFollowerNames() {
        follower.on("/change", call -> Answer.json(200, Map.of()).with("Holdfast-Leader", leader.address()));
        eventually(() -> IntStream.range(0, 20).allMatch(round -> changeReaches(leader)));
    }

    private Set<String> nodesReached(String... path) {
        return IntStream.range(0, 40)
                .mapToObj(round -> cluster.send(Request.post(Request.path(path), Map.of())))
                .map(reply -> reply.header("Holdfast-Node"))
                .collect(Collectors.toSet());
    }

    @Test
    void queueRequestsFollowTheLeaderOfTheirQueue() {
        for (var named : List.of(leader, follower)) {
            var answer = Answer.json(200, Map.of()).with("Holdfast-Queue-Leader", named.address());
            List.of(leader, follower).forEach(node -> node.on("/jobs/messages", call -> answer));
            eventually(() -> nodesReached("queues", "jobs", "messages").equals(Set.of(named.address())));
            eventually(() -> nodesReached("queues", "other", "messages").size() == 2);
        }
        follower.close();
        eventually(() -> nodesReached("queues", "jobs", "messages").equals(Set.of(leader.address())));
    }

    @Test
    void cacheRequestsStayWithOneNodeUntilItFails() {
        eventually(() -> nodesReached("caches", "users", "purge").size() == 1);
        boolean usesLeader = nodesReached("caches", "users", "purge").contains(leader.address());

        (usesLeader ? leader : follower).close();

        assertEquals(Set.of((usesLeader ? follower : leader).address()), nodesReached("caches", "users", "purge"));
    }

    @Test
    void readsAvoidAFrozenNodeUntilItRecovers() {
        eventually(() -> readReaches(follower));
        eventually(() -> readReaches(leader));
        follower.freeze();
        eventually(nodes.all.get(0)::hasFailed);
        for (var period = Wait.of(Duration.ofSeconds(4)); !period.isOver(); Waits.sleep(100)) {
            assertTrue(readReaches(leader));
        }
        follower.thaw();
        eventually(() -> readReaches(follower));
    }

    @Test
    void longPollLeavesAFrozenNodeBeforeItsTimeout() {
        follower.freeze();
        var reply = cluster.send(Request.get("/poll").toLeader().held(Duration.ofMinutes(5)));
        assertEquals(leader.address(), reply.header("Holdfast-Node"));
    }

    @Test
    void nodeThatIsShuttingDownIsAvoided() {
        follower.on("", call -> Answer.json(200, Map.of()).with("Connection", "close"));
        eventually(() -> changeReaches(leader));
    }
}
