package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.session.SessionCommand;
import io.holdfast.session.SessionPrimitive;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.counter.CounterCommand;
import io.holdfast.testing.counter.CounterQuery;
import io.holdfast.testing.counter.CounterQueryResult;
import io.holdfast.testing.counter.CounterResult;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts the writes to each group of a {@link LocalCluster}, so that a lost or repeated one is detected. */
final class CountedWrites {

    private static final String COUNTER = "writes";

    private final LocalCluster cluster;
    private final Map<Integer, Long> counts = new ConcurrentHashMap<>();

    CountedWrites(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** Writes about a kilobyte. Only one thread at a time may write to a group. */
    void write(String node, int group) {
        long next = counts.merge(group, 1L, Long::sum);
        if (group == LocalCluster.COORDINATION) {
            var metadata = Stream.of("a", "b", "c", "d").collect(Collectors.toMap(key -> key, key -> key.repeat(250)));
            cluster.submit(new SessionCommand.OpenSession(new SessionId(next, 1), "", 3_600_000, metadata));
            return;
        }
        var command = new CounterCommand.Add(COUNTER, 1, new Payload(new byte[1_000]));
        var request = new Request(new IdempotencyKey("", "add-" + next), 1, null, command);
        var reply =
                LocalCluster.acrossElections(() -> cluster.group(node, group).submit(request));
        assertThat(reply.result()).as("group %d through %s", group, node).isEqualTo(new CounterResult.Added(next));
    }

    /** Asserts that the group accepts a write through the node, which then reads all writes so far. */
    void assertServes(String node, int group) {
        write(node, group);
        long found = LocalCluster.acrossElections(() -> read(node, group));
        assertThat(found).as("writes to group %d through %s", group, node).isEqualTo(counts.get(group));
    }

    private long read(String node, int group) {
        return group == LocalCluster.COORDINATION
                ? cluster.node(node).read(SessionPrimitive.SESSIONS, (all, _) -> (long) all.count())
                : cluster.group(node, group)
                        .ask(new CounterQuery.ValueOf(COUNTER))
                        .value();
    }

    /** Waits until the node's own replica of a data group has all writes. */
    void awaitReplicated(String node, int number) {
        var group = cluster.group(node, number);
        var query = new CounterQuery.ValueOf(COUNTER);
        var expected = new CounterQueryResult.Value(counts.get(number));
        Eventually.until(
                () -> expected.equals(group.askLocal(query)),
                () -> group.name() + " on " + node + " has " + group.askLocal(query) + " instead of " + expected);
    }
}
