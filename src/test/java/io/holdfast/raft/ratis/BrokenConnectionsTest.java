package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every connection to the only follower breaks after a few messages, in the middle of a request or of a reply. */
@Slow
@Concurrent
class BrokenConnectionsTest {

    private static final int ENTRIES = 300;

    private final Random random = new Random(38);
    private final AtomicInteger connections = new AtomicInteger();

    @Test
    void everyEntryIsCommittedWithoutWaitingForALaterEntry(@TempDir Path directory) throws IOException {
        int firstPort = Ports.free();
        int secondPort = Ports.free();
        try (var proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                var group = new BareGroup(directory, null)) {
            Thread.startVirtualThread(() -> relayAll(proxy, secondPort));
            var n1 = BareGroup.peer("n1", firstPort);
            var n2 = BareGroup.peer("n2", proxy.getLocalPort());
            var leader = group.start(n1, firstPort, List.of(n1));
            var follower = group.start(n2, secondPort, List.of());
            group.append(leader);
            group.join(leader, n1, n2);

            long last = 0;
            for (int entry = 0; entry < ENTRIES; entry++) {
                last = group.append(leader);
            }

            group.awaitApplied(follower, last);
            assertThat(connections).hasValueGreaterThan(ENTRIES / 20);
        }
    }

    private void relayAll(ServerSocket proxy, int port) {
        while (!proxy.isClosed()) {
            try {
                relay(proxy.accept(), port);
            } catch (IOException _) {
                // The follower is not up yet, or the test is over.
            }
        }
    }

    private void relay(Socket caller, int port) throws IOException {
        Socket callee;
        try {
            callee = new Socket(InetAddress.getLoopbackAddress(), port);
        } catch (IOException e) {
            caller.close();
            throw e;
        }
        connections.incrementAndGet();
        int requestBytes = 500 + random.nextInt(4_000);
        int replyBytes = 100 + random.nextInt(800);
        Thread.startVirtualThread(() -> copy(caller, callee, requestBytes));
        Thread.startVirtualThread(() -> copy(callee, caller, replyBytes));
    }

    /** Closes both sockets after this many bytes. */
    private static void copy(Socket from, Socket to, int bytes) {
        try (from;
                to) {
            to.setTcpNoDelay(true);
            var buffer = new byte[bytes];
            for (int left = bytes; left > 0; ) {
                int count = from.getInputStream().read(buffer, 0, left);
                if (count < 0) {
                    return;
                }
                to.getOutputStream().write(buffer, 0, count);
                left -= count;
            }
        } catch (IOException _) {
            // The other direction was cut first.
        }
    }
}
