package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.NodeMessenger;
import io.holdfast.core.Payload;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.testing.Eventually;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.NodeQueries;
import io.holdfast.web.ReplicaDataGroups;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Tests the ranker on a node that lacks a replica, and asks the leader instead. */
@EdgeTest
class QueueRankerTest {

    /** Answers as a node that has a replica of the group. */
    private static final class LeaderMessenger implements NodeMessenger {

        private final ReplicaDataGroups.InMemory group;
        private UnaryOperator<Payload> handler = UnaryOperator.identity();

        LeaderMessenger(ReplicaDataGroups.InMemory group) {
            this.group = group;
        }

        @Override
        public String self() {
            return InMemoryCoordinationGroup.N1.node();
        }

        @Override
        public CompletableFuture<Payload> ask(String node, Payload request, Duration timeout) {
            group.beHere(true);
            var reply = handler.apply(request);
            group.beHere(false);
            return CompletableFuture.completedFuture(reply);
        }

        @Override
        public void receive(UnaryOperator<Payload> answers) {
            handler = answers;
        }
    }

    @Test
    void laterPageIsMeasuredAgainForOtherQueuesAnotherStatisticOrAfterASecond(
            @Autowired InMemoryCoordinationGroup coordination,
            @Autowired QueueRanker ranker,
            @Autowired ShardRouter router,
            @LocalServerPort int port) {
        coordination.lead();
        var http = new Http(port);
        var name = "ranked-" + UUID.randomUUID();
        http.put("/api/v1/queues/" + name, "{}");
        http.post("/api/v1/queues/" + name + "/messages", "{}");
        var queue = router.existing(name);
        var unused = ranker.measure(List.of(), QueueStatistic.READY);

        assertThat(ranker.recent(List.of(queue), QueueStatistic.READY).of(queue))
                .isOne();
        assertThat(ranker.recent(List.of(queue), QueueStatistic.IN_FLIGHT).of(queue))
                .isZero();

        http.post("/api/v1/queues/" + name + "/receive", "{}");
        Eventually.until(
                () -> ranker.recent(List.of(queue), QueueStatistic.IN_FLIGHT).of(queue) == 1);
    }

    @Test
    void remoteShardIsCountedOnce(
            @Autowired InMemoryCoordinationGroup coordination,
            @Autowired ReplicaDataGroups groups,
            @Autowired ShardRouter router,
            @LocalServerPort int port) {
        coordination.lead();
        var http = new Http(port);
        var name = "ranked-" + UUID.randomUUID();
        http.put("/api/v1/queues/" + name, "{\"shards\":3}");
        IntStream.range(0, 12)
                .forEach(group -> http.post("/api/v1/queues/" + name + "/messages?group=g" + group, "{}"));
        var queue = router.existing(name);
        var queries = new NodeQueries(coordination, _ -> new LeaderMessenger(groups.group(1)));
        var ranker = new QueueRanker(coordination, router, queries);
        groups.group(1).beHere(false);
        try {
            var complete = ranker.measure(List.of(queue), QueueStatistic.READY);

            assertThat(complete.of(queue)).isEqualTo(12);
            assertThat(new QueueSummaries(router)
                            .of(queue, complete.remoteGroups())
                            .ready())
                    .isEqualTo(12);
        } finally {
            groups.group(1).beHere(true);
        }
    }
}
