package io.holdfast.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeout;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.testing.Ports;
import io.holdfast.testing.Speed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SocketOwnersTest {

    private static final long THIS = ProcessHandle.current().pid();
    private static final long NONE = Integer.MAX_VALUE;

    @BeforeEach
    void needsProc() {
        assumeTrue(SocketOwners.supported(), "there is no /proc here");
    }

    @Test
    void theProcessThatOpenedAConnectionIsFoundByItsPort() throws IOException {
        assertFoundAt(InetAddress.getLoopbackAddress());
    }

    @Test
    void ownerOfAnIpv6ConnectionIsFound() throws IOException {
        assertFoundAt(InetAddress.getByName("::1"));
    }

    @Test
    void connectionOfAnUnknownProcessHasNoOwner() throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var client = new Socket(server.getInetAddress(), server.getLocalPort())) {
            assertThat(SocketOwners.ownerOf(client.getLocalPort(), server.getLocalPort(), Map.of("n1", NONE)))
                    .isEmpty();
        }
    }

    @Test
    void unusedPortHasNoOwner() {
        assertThat(SocketOwners.ownerOf(Ports.free(), Ports.free(), Map.of("n1", THIS)))
                .isEmpty();
    }

    /** A relay must clear such a backlog faster than the retries of the nodes extend it. */
    @Test
    @Speed
    void backlogOfAbandonedConnectionsIsResolvedQuickly() throws IOException {
        var backlog = new ArrayList<Socket>();
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            while (backlog.size() < 2_000) {
                new Socket(server.getInetAddress(), server.getLocalPort()).close();
                backlog.add(server.accept());
            }

            assertTimeout(Duration.ofSeconds(10), () -> assertNoOwners(backlog));
        } finally {
            backlog.forEach(Relay::reset);
        }
    }

    private static void assertNoOwners(List<Socket> accepted) {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var owners = accepted.stream()
                    .map(socket -> threads.submit(
                            () -> SocketOwners.ownerOf(socket.getPort(), socket.getLocalPort(), Map.of("n1", THIS))))
                    .toList();
            assertThat(owners).allSatisfy(owner -> assertThat(owner.get()).isEmpty());
        }
    }

    private static void assertFoundAt(InetAddress address) throws IOException {
        try (var server = new ServerSocket(0, 1, address);
                var client = new Socket(address, server.getLocalPort());
                var accepted = server.accept()) {
            assertThat(SocketOwners.ownerOf(accepted.getPort(), server.getLocalPort(), Map.of("n1", NONE, "n2", THIS)))
                    .contains("n2");
            assertThat(client.isConnected()).isTrue();
        }
    }
}
