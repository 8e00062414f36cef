package io.holdfast.raft.config;

import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The cluster that this node belongs to.
 *
 * @param name the cluster name, which prevents nodes from joining the wrong cluster
 * @param members {@code ID/PEER_HOST:PEER_PORT/CLIENT_URL} each, this node included; empty for a single-node cluster.
 *     Where nodes cannot reach each other's client URL, append an internal URL: {@code CLIENT_URL|NODE_URL}
 * @param join {@code PEER_HOST:PEER_PORT} of some members of an existing cluster; {@code members} then names this node
 *     alone
 * @param discover {@code PEER_HOST:PEER_PORT} of nodes that may join later. A founder with an empty disk asks them
 *     first, and joins their cluster if they have one
 * @param voters how many nodes have a vote in the coordination group, and may have data groups; any further ones are
 *     spare
 * @param replaceAfter how long a voter or data node may be unreachable before it is replaced; zero disables replacement
 */
@ConfigurationProperties("holdfast.cluster")
public record ClusterProperties(
        @DefaultValue("holdfast") String name,
        @DefaultValue List<String> members,
        @DefaultValue List<String> join,
        @DefaultValue List<String> discover,
        @DefaultValue("5") int voters,
        @DefaultValue("10m") Duration replaceAfter) {

    public static final int VOTERS_DEFAULT = 5;
    private static final int VOTERS_MAX = 9;
    private static final Duration REPLACE_AFTER_DEFAULT = Duration.ofMinutes(10);

    @ConstructorBinding
    public ClusterProperties {
        members = List.copyOf(members);
        join = List.copyOf(join);
        discover = List.copyOf(discover);
        if (voters < 1 || voters > VOTERS_MAX) {
            throw new ConfigurationRefusedException("holdfast.cluster.voters is " + voters + "; use 1 to " + VOTERS_MAX
                    + ", preferably an odd number, the same on all nodes, for example 5");
        }
        if (replaceAfter.isNegative()) {
            throw new ConfigurationRefusedException(
                    "holdfast.cluster.replace-after is " + replaceAfter + "; use a duration, for example 10m, or 0");
        }
    }

    /** Whether a node with an empty disk may found a cluster without any other node. */
    public boolean foundsAlone() {
        return join.isEmpty() && members.size() <= 1;
    }

    /** The properties of a cluster that is formed by the listed members. */
    public ClusterProperties(String name, List<String> members) {
        this(name, members, List.of(), List.of(), VOTERS_DEFAULT, REPLACE_AFTER_DEFAULT);
    }
}
