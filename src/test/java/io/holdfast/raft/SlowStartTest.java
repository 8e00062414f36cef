package io.holdfast.raft;

import static io.holdfast.session.SessionPrimitive.SESSIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.ProposalGate;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Payload;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.session.SessionMachine;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import io.holdfast.testing.counter.CounterMachine;
import io.holdfast.testing.counter.CounterPrimitive;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node that becomes the leader of one group while it is still loading another group's state from disk. */
@Slow
@Concurrent
class SlowStartTest {

    private static final Duration LONG = Duration.ofSeconds(7);
    private static final SessionId ALICE = new SessionId(0, 1);

    /** Delays loading one group's state, either the first or the second. */
    private static final class Slow extends CounterPrimitive {
        private final AtomicBoolean isDue = new AtomicBoolean();
        private final Thread starter = Thread.currentThread();

        @Override
        public CounterMachine newMachine(KeyValueStore keyValueStore) {
            // The thread that starts the node also creates machines before any state is loaded.
            if (!Thread.currentThread().equals(starter) && isDue.getAndSet(false)) {
                try {
                    Thread.sleep(LONG);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
            return super.newMachine(keyValueStore);
        }
    }

    /** Records the term in which the node became each group's leader, and whether the group could be queried then. */
    private record RecordingGate(String group, TestNode node, Map<String, String> terms) implements ProposalGate {

        @Override
        public @Nullable Pass admit(Request request, Payload note) {
            return null;
        }

        @Override
        public void leading(long term, Function<RemoteQuery<?>, RemoteQueryResult> replica) {
            var port = node.ports().group(Integer.parseInt(group.substring("data-".length())));
            terms.put(group, (term > 0 ? "a term" : "no term") + (port.isHere() ? "" : ", and is not here"));
        }
    }

    @Test
    void aGroupCanBeQueriedAsSoonAsTheStartingNodeLeadsIt(@TempDir Path data) throws IOException {
        var slow = new Slow();
        var terms = new ConcurrentHashMap<String, String>();
        try (var cluster = new LocalCluster(data, 1, 2, Duration.ofSeconds(20), List.of(LockPrimitive.LOCKS, slow))) {
            cluster.startAll();
            cluster.leader().submit(new Request(null, 0, null, new OpenSession(ALICE, "alice", 5_000, Map.of())));
            cluster.stop("n1");
            cluster.prepare((_, node) -> List.of("data-0", "data-1")
                    .forEach(group -> node.gates().install(group, new RecordingGate(group, node, terms))));
            slow.isDue.set(true);

            cluster.start("n1");
            cluster.awaitReady("n1");
            Eventually.until(() -> terms.size() == 2, terms::toString);

            assertThat(slow.isDue).isFalse();
            assertThat(cluster.node("n1").read(SESSIONS, (SessionMachine all, long _) -> all.isAlive(ALICE)))
                    .as("a session that could not send keepalives during startup")
                    .isTrue();
            assertThat(terms).containsOnly(Map.entry("data-0", "a term"), Map.entry("data-1", "a term"));
        }
    }
}
