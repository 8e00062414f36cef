package io.holdfast.cluster;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Starts replica comparisons and reports their results. */
public interface ReplicaVerification {

    /**
     * The verification status of a node's replica of a group.
     *
     * @param verdict the result of the running hash and the last full check together
     * @param ageMillis the time since the replica was last compared; -1 if it has not been since the node started
     * @param fullCheck null if there was none since the node started
     */
    record ReplicaReport(
            String group,
            ReplicaVerdict verdict,
            long ageMillis,
            @Nullable FullCheckReport fullCheck) {}

    /**
     * The last full check of a replica.
     *
     * @param id grows with each check of the group
     * @param ageMillis the time since it began
     */
    record FullCheckReport(long id, ReplicaVerdict verdict, long ageMillis) {}

    /**
     * Data that a node has moved aside before it rebuilt its replicas.
     *
     * @param name the name of its directory below {@code quarantine}
     */
    record QuarantineReport(String name, ReplicaVerdict cause) {}

    /** The replicas of one node, and the data that it keeps in quarantine. */
    record NodeReport(String node, List<ReplicaReport> replicas, List<QuarantineReport> quarantined) {

        /** The verdict on the node's replica of the group; {@code UNVERIFIED} if it reports none. */
        public ReplicaVerdict verdictIn(String group) {
            return replicas.stream()
                    .filter(replica -> replica.group().equals(group))
                    .map(ReplicaReport::verdict)
                    .findFirst()
                    .orElse(ReplicaVerdict.UNVERIFIED);
        }

        public TrustLevel trustIn(String group) {
            return TrustLevel.of(verdictIn(group));
        }
    }

    /** This node's own report. */
    NodeReport own();

    /** The reports of this node and of those that have answered recently, ordered by node. Does not block. */
    List<NodeReport> all();

    /**
     * Starts a full check of every group.
     *
     * @return the id of each group's check, by the group's name
     * @throws ClusterException a group has no leader; checks of other groups may have started
     */
    Map<String, Long> startFullChecks();
}
