package io.holdfast.raft.ratis;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Keeps a replica's own election apart from the requests that may change its term or vote. Ratis changes and stores
 * both on its election thread without the replica's lock; see docs/internals/ratis.md.
 *
 * <p>Raft ends a candidacy on any such request. This class lets the election thread do that itself, by failing its vote
 * requests, before Ratis sees the request. A candidacy that begins meanwhile gets no pre-vote, and so changes nothing.
 * The exception is a sole voter, even while it adds a second one: it needs no vote, but no other node can lead either.
 */
final class ElectionGate {

    private final Map<RaftGroupId, Gate> gates = new ConcurrentHashMap<>();

    private static final class Gate {

        private final Set<Thread> callers = new HashSet<>();
        private int closures;

        synchronized void enter() throws IOException {
            if (closures > 0) {
                throw new IOException("another node is a candidate or the leader");
            }
            callers.add(Thread.currentThread());
        }

        synchronized void leave() {
            callers.remove(Thread.currentThread());
        }

        synchronized void close() {
            closures++;
            callers.forEach(Thread::interrupt);
        }

        synchronized void open() {
            closures--;
        }
    }

    /** Makes one of this replica's vote requests. The call must end when its thread is interrupted. */
    <T> T outgoing(RaftServer.Division replica, CheckedSupplier<T, IOException> call) throws IOException {
        var gate = gateOf(replica);
        gate.enter();
        try {
            return call.get();
        } finally {
            gate.leave();
        }
    }

    /** Ends this replica's candidacy, if it has one, and then handles a request that may change its term or vote. */
    <T> T incoming(RaftServer.Division replica, CheckedSupplier<T, IOException> request) throws IOException {
        var gate = gateOf(replica);
        gate.close();
        try {
            if (replica.getInfo().isCandidate()) {
                for (var thread : electionThreads(replica)) {
                    thread.join();
                }
            }
            return request.get();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while ending an election");
        } finally {
            gate.open();
        }
    }

    private Gate gateOf(RaftServer.Division replica) {
        return gates.computeIfAbsent(replica.getMemberId().getGroupId(), _ -> new Gate());
    }

    /** A candidate has none if it has failed to store its vote. */
    static List<Thread> electionThreads(RaftServer.Division replica) {
        var group = replica.getThreadGroup();
        var threads = new Thread[2 * group.activeCount() + 1];
        return Arrays.stream(threads, 0, group.enumerate(threads))
                .filter(thread -> thread.getName().contains("-LeaderElection"))
                .toList();
    }
}
