package io.holdfast.raft.config;

import io.holdfast.cluster.NodeDirectory;
import io.holdfast.nodes.NodeCommand.Locate;
import io.holdfast.nodes.NodeLimits;
import io.holdfast.nodes.NodeRole;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The configuration of this node.
 *
 * @param id the node's name, which never changes
 * @param dataDir the directory for all persistent data; {@code ./data/ID} if not set
 * @param peerHost the address that the Raft server binds, which may differ from the one that other nodes use
 * @param peerPort the port that the Raft server binds; 0 takes the port of this node's own entry among the members
 * @param zone the zone that the node runs in; empty if not set
 * @param region the region that the node runs in; empty if not set
 * @param role whether the node may vote and hold replicas
 */
@ConfigurationProperties("holdfast.node")
public record NodeProperties(
        @DefaultValue(NodeDirectory.DEFAULT_NODE) String id,
        @Nullable Path dataDir,
        @DefaultValue("127.0.0.1") String peerHost,
        @DefaultValue("0") int peerPort,
        @DefaultValue("") String zone,
        @DefaultValue("") String region,
        @DefaultValue("auto") NodeRole role) {

    private static final Pattern ID = Pattern.compile("[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?");

    @ConstructorBinding
    public NodeProperties {
        if (!ID.matcher(id).matches()) {
            throw new ConfigurationRefusedException("holdfast.node.id is '" + id
                    + "'; use 1 to 32 lower-case letters, digits and inner dashes, for example n1");
        }
        if (peerPort < 0 || peerPort > 65_535) {
            throw new ConfigurationRefusedException(
                    "holdfast.node.peer-port is " + peerPort + "; use a port between 1 and 65535, for example 7080");
        }
        checkLabel("zone", zone, "eu-west-1a");
        checkLabel("region", region, "eu-west-1");
        dataDir = dataDir == null ? NodeDirectory.defaultFor(id) : dataDir;
    }

    /** The properties of a node without labels and with the default role. */
    public NodeProperties(String id, @Nullable Path dataDir, String peerHost, int peerPort) {
        this(id, dataDir, peerHost, peerPort, "", "", NodeRole.AUTO);
    }

    /** The command that registers this node's labels and role. */
    public Locate location() {
        return new Locate(id, zone, region, role);
    }

    private static void checkLabel(String property, String label, String example) {
        if (!label.isEmpty() && !NodeLimits.isLabel(label)) {
            throw new ConfigurationRefusedException("holdfast.node." + property + " is '" + label + "'; use "
                    + NodeLimits.LABEL_SYNTAX + ", for example " + example);
        }
    }
}
