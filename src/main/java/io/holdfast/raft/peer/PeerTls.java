package io.holdfast.raft.peer;

import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.tls.NodeCertificates;
import java.util.List;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Mutual TLS between nodes: each end shows a certificate of the one authority that the bundle trusts, or there is no
 * connection. Without a bundle, nodes communicate in plain text.
 */
public final class PeerTls {

    public static final PeerTls NONE = new PeerTls(null);

    private final @Nullable GrpcTlsConfig config;

    private PeerTls(@Nullable GrpcTlsConfig config) {
        this.config = config;
    }

    public static PeerTls of(NodeCertificates certificates) {
        return new PeerTls(new GrpcTlsConfig(certificates.keyManager(), certificates.trustManager(), true));
    }

    boolean isOn() {
        return config != null;
    }

    /** Makes all of Ratis' connections use TLS, if it is on. */
    public void on(Parameters parameters) {
        if (config != null) {
            GrpcConfigKeys.TLS.setConf(parameters, config);
        }
    }

    /** Makes the connections for requests beside Ratis use TLS, if it is on. */
    NettyChannelBuilder on(NettyChannelBuilder channel) {
        if (config == null) {
            return channel.usePlaintext();
        }
        return channel.useTransportSecurity().sslContext(GrpcUtil.buildSslContextForClient(config));
    }

    /**
     * Refuses a configuration that would have nodes communicate in plain text across a network.
     *
     * @param trusted whether the network itself keeps strangers out
     */
    public void check(PeerDirectory peerDirectory, boolean trusted) {
        if (isOn() || trusted) {
            return;
        }
        for (var address : peerDirectory.configuredAddresses()) {
            if (!isLoopback(address)) {
                throw new ConfigurationRefusedException("configuration has the node address " + address
                        + ", and nodes would speak in plain text with whoever is there: write holdfast.tls.bundle and"
                        + " the bundle it names (./holdfast certs makes certificates), or, where the network itself keeps"
                        + " strangers out, holdfast.security.trusted-network=true");
            }
        }
    }

    /** Checks the address as it is configured, without resolving host names. */
    private static boolean isLoopback(String address) {
        return List.of("localhost:", "127.", "[::1]:").stream().anyMatch(address::startsWith);
    }
}
