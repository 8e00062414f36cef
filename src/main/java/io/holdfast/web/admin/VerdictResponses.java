package io.holdfast.web.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.cluster.ReplicaVerification;
import io.holdfast.cluster.ReplicaVerification.NodeReport;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON form of the verdicts on replicas. */
final class VerdictResponses {

    private static final String VERDICTS = """
            MATCHING: a majority has the same hash. PENDING: the comparison is in progress. UNVERIFIED: too few replicas could \
            be compared. DISPUTED: replicas differ, and none has a majority. DIVERGED: a majority has another hash. \
            CONFLICTING: the leader contradicts a committed entry. A replica with one of the last two is out of service.""";

    private VerdictResponses() {}

    /** @param ageMillis the time since it was last compared; absent if that is not known */
    @Schema(name = "Replica")
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record ReplicaView(
            String node,
            @Schema(description = VERDICTS) ReplicaVerdict verdict,
            @Nullable Long ageMillis,
            @Nullable FullCheckView fullCheck) {}

    /** The last full check since the node started. */
    @Schema(name = "FullCheck")
    record FullCheckView(long id, ReplicaVerdict verdict, long ageMillis) {}

    /** @param directory relative to the node's data directory */
    @Schema(name = "QuarantinedData")
    record QuarantineView(String node, String directory, ReplicaVerdict cause) {}

    /** The replicas of a group on these nodes. One whose node has not reported lately is unverified. */
    static List<ReplicaView> replicas(String group, List<String> nodes, List<NodeReport> reports) {
        return nodes.stream()
                .map(node -> reports.stream()
                        .filter(report -> report.node().equals(node))
                        .flatMap(report -> report.replicas().stream())
                        .filter(replica -> replica.group().equals(group))
                        .findFirst()
                        .map(replica -> replica(node, replica))
                        .orElseGet(() -> new ReplicaView(node, ReplicaVerdict.UNVERIFIED, null, null)))
                .toList();
    }

    private static ReplicaView replica(String node, ReplicaVerification.ReplicaReport replica) {
        var check = replica.fullCheck();
        return new ReplicaView(
                node,
                replica.verdict(),
                replica.ageMillis() < 0 ? null : replica.ageMillis(),
                check == null ? null : new FullCheckView(check.id(), check.verdict(), check.ageMillis()));
    }

    static List<QuarantineView> quarantined(List<NodeReport> reports) {
        return reports.stream()
                .flatMap(report -> report.quarantined().stream()
                        .map(data -> new QuarantineView(report.node(), "quarantine/" + data.name(), data.cause())))
                .toList();
    }
}
