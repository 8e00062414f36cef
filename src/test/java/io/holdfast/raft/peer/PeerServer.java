package io.holdfast.raft.peer;

import io.holdfast.raft.transport.PeerPort;
import io.holdfast.testing.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;

/** Simulates another node: one service on a loopback port, without TLS. */
public record PeerServer(PeerPort open, int port) {

    public static PeerServer of(PeerService service) throws IOException {
        return of(service.definition(), Ports.free());
    }

    public static PeerServer of(ServerServiceDefinition service, int port) throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        return new PeerServer(PeerPort.open(address, List.of(service), null), port);
    }

    public void stop() {
        try {
            open.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
