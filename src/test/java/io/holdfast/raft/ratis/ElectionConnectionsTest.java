package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
@Concurrent
class ElectionConnectionsTest {

    private final List<FilteredSocket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isStarved = new AtomicBoolean();
    private final int firstPort = Ports.free();
    private final int secondPort = Ports.free();
    private final RaftPeer n1 = BareGroup.peer("n1", firstPort);
    private final RaftPeer n2 = BareGroup.peer("n2", secondPort);

    /** Discards what is written, like a firewall that has forgotten the connection. */
    private static final class FilteredSocket extends Socket {

        private volatile boolean isForgotten;
        private volatile boolean isGreeted;

        @Override
        public void setSoTimeout(int millis) throws SocketException {
            // The long timeout of the handshake is replaced when that has finished.
            isGreeted = getSoTimeout() > 0;
            super.setSoTimeout(millis);
        }

        @Override
        public OutputStream getOutputStream() throws IOException {
            return new FilterOutputStream(super.getOutputStream()) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    if (!isForgotten) {
                        out.write(bytes, offset, length);
                    }
                }
            };
        }
    }

    @Test
    void aNewLeaderNeedsNoNewConnection(@TempDir Path directory) throws IOException {
        electAfter(() -> isStarved.set(true), directory);
    }

    /** A forced election has one round, and the next election would begin only after 10 s. */
    @Test
    void oneRoundSufficesIfAFirewallHasForgottenTheKeptConnections(@TempDir Path directory) throws IOException {
        electAfter(() -> sockets.forEach(socket -> socket.isForgotten = true), directory);
    }

    /** With an expired certificate, it can open no new ones. */
    @Test
    void leaderThatStepsDownKeepsNoConnectionWithWhichToBeElectedAgain(@TempDir Path directory) throws IOException {
        try (var group = newGroup(directory)) {
            var first = group.start(n1, List.of(n1));
            join(group, first);
            // One replicates, and the others are kept for an election.
            Eventually.until(() -> connectionsTo(secondPort) >= 3);
            isStarved.set(true);

            new RatisServer(first, mock(), mock()).stepDown(group.id(), BareGroup.TIMEOUT.toMillis());

            Eventually.until(() -> connectionsTo(secondPort) == 0);
        }
    }

    private void electAfter(Runnable fault, Path directory) throws IOException {
        try (var group = newGroup(directory)) {
            var first = group.start(n1, List.of(n1));
            var second = join(group, first);
            long term = group.replicaOf(first).getInfo().getCurrentTerm();

            fault.run();
            group.forceElection(second);

            group.awaitApplied(first, group.append(second));
            assertThat(group.replicaOf(second).getInfo().getCurrentTerm()).isEqualTo(term + 1);
        }
    }

    private BareGroup newGroup(Path directory) {
        return new BareGroup(directory, null)
                .connectingWith(this::newSocket)
                .tuned(settings -> RaftServerConfigKeys.Log.setLogMetadataEnabled(settings, false));
    }

    /** Returns the second member once it has opened its connections. */
    private RaftServer join(BareGroup group, RaftServer first) throws IOException {
        var second = group.start(n2, List.of());
        group.append(first);
        group.join(first, n1, n2);
        group.awaitApplied(second, group.append(first));
        Eventually.until(() -> connectionsTo(firstPort) == 2);
        return second;
    }

    private long connectionsTo(int port) {
        return sockets.stream()
                .filter(socket -> socket.isGreeted && socket.getPort() == port && !socket.isClosed())
                .count();
    }

    private Socket newSocket() {
        if (isStarved.get()) {
            throw new IllegalStateException("there is no CPU time for a handshake");
        }
        var socket = new FilteredSocket();
        sockets.add(socket);
        return socket;
    }
}
