package io.holdfast.raft.peer;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.raft.transport.PeerAddress;
import io.holdfast.raft.transport.PeerChannel;
import io.holdfast.security.tls.NodeCertificates;
import java.net.Socket;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS between nodes: each end presents a certificate from the one authority that the bundle trusts, or there is
 * no connection. Without a bundle, nodes communicate in plain text.
 */
public final class PeerTls {

    public static final PeerTls NONE = new PeerTls(null, NodeRuntime.PROCESS.sockets());

    private final @Nullable NodeCertificates certificates;
    private final Supplier<Socket> sockets;

    /** All calls to a node share a channel, and so back off together. */
    private final Cache<String, PeerChannel> channels =
            Caffeine.newBuilder().maximumSize(1_000).executor(Runnable::run).build();

    private PeerTls(@Nullable NodeCertificates certificates, Supplier<Socket> sockets) {
        this.sockets = sockets;
        this.certificates = certificates;
    }

    public static PeerTls of(NodeCertificates certificates) {
        return new PeerTls(certificates, NONE.sockets);
    }

    /** Returns the same settings for channels that connect with these sockets. */
    public PeerTls over(Supplier<Socket> plainSockets) {
        return new PeerTls(certificates, plainSockets);
    }

    /** Null without TLS. */
    public @Nullable NodeCertificates certificates() {
        return certificates;
    }

    /** Returns a channel to the node at this host:port. */
    public PeerChannel channelTo(String address) {
        return channels.get(address, _ -> new PeerChannel(address, sockets, certificates));
    }

    /**
     * Refuses a configuration that would have nodes communicate in plain text across a network, and reports a
     * certificate that lacks this node's host.
     *
     * @param trusted whether the network itself is protected
     */
    public void check(PeerDirectory peerDirectory, boolean trusted) {
        if (certificates != null) {
            certificates.expectHost(
                    PeerAddress.parse(peerDirectory.self().address()).host());
            return;
        }
        if (trusted) {
            return;
        }
        for (var address : peerDirectory.configuredAddresses()) {
            if (!isLoopback(address)) {
                throw new ConfigurationRefusedException("the node address " + address
                        + " is not loopback, so peer traffic would be unauthenticated plain text: set holdfast.tls.bundle and"
                        + " the bundle it names (./holdfast certs creates certificates), or, if the network is"
                        + " protected, holdfast.security.trusted-network=true");
            }
        }
    }

    /** Checks the address as it is configured, without resolving host names. */
    private static boolean isLoopback(String address) {
        return List.of("localhost:", "127.", "[::1]:").stream().anyMatch(address::startsWith);
    }
}
