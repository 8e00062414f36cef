package io.holdfast.raft.peer;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node states about itself to the other nodes, about once a second.
 *
 * @param cluster the configured name of its cluster
 * @param restoredFrom the id of the cluster whose backup this node has restored; empty if there is none
 * @param address its configured peer address
 * @param leaderless the groups in which no leader has reached it for several seconds, whether it is a member or not
 * @param knownAddresses the addresses that other nodes have announced to it; empty while all of them have leaders
 * @param process a random id of its process; null from a node of feature level 7, which is refused
 * @param isProbe whether it only asks which process answers, and claims nothing
 * @param links its own report, and those that it relays
 * @param predecessor the active peer of its name when this process began to join with an empty disk; null if none
 * @param activity its activity counter; 0 if it announces none
 */
public record GreetingMessage(
        String cluster,
        String clusterId,
        String restoredFrom,
        String peer,
        String address,
        List<String> leaderless,
        List<String> knownAddresses,
        @Since(FeatureBound.LINK_REPORTS) @Nullable String process,
        @Since(FeatureBound.LINK_REPORTS) boolean isProbe,
        @Since(FeatureBound.LINK_REPORTS) List<LinkReport> links,
        @Since(FeatureBound.LINK_REPORTS) @Nullable String predecessor,
        @Since(FeatureBound.SAFE_DEFAULTS) long activity) {

    /** Whether the sender reports that it leads the group. */
    public boolean leads(String group) {
        return links.stream()
                .filter(report -> report.node().equals(node()))
                .flatMap(report -> report.led().stream())
                .anyMatch(led -> led.group().equals(group));
    }

    public String node() {
        return PeerDirectory.nodeOf(peer);
    }
}
