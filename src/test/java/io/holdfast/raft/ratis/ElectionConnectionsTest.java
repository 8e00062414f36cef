package io.holdfast.raft.ratis;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
@Concurrent
class ElectionConnectionsTest {

    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isStarved = new AtomicBoolean();

    @Test
    void aNewLeaderIsElectedAndCommitsWithoutANewConnection(@TempDir Path directory) throws IOException {
        int leaderPort = Ports.free();
        var n1 = BareGroup.peer("n1", leaderPort);
        var n2 = BareGroup.peer("n2", Ports.free());
        try (var group = new BareGroup(directory, null)
                .connectingWith(this::newSocket)
                .tuned(settings -> RaftServerConfigKeys.Log.setLogMetadataEnabled(settings, false))) {
            var first = group.start(n1, List.of(n1));
            var second = group.start(n2, List.of());
            group.append(first);
            group.join(first, n1, n2);
            group.awaitApplied(second, group.append(first));
            Eventually.until(() -> connectionsTo(leaderPort) == 2);

            isStarved.set(true);
            group.forceElection(second);

            group.awaitApplied(first, group.append(second));
        }
    }

    private long connectionsTo(int port) {
        return sockets.stream()
                .filter(socket -> socket.getPort() == port && !socket.isClosed())
                .count();
    }

    private Socket newSocket() {
        if (isStarved.get()) {
            throw new IllegalStateException("there is no CPU time for a handshake");
        }
        var socket = new Socket();
        sockets.add(socket);
        return socket;
    }
}
