package io.holdfast.cluster;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.Since;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's statistics about its process and disk.
 *
 * @param version the server version; empty if unknown
 * @param diskFreeBytes the free space on the volume of the data directory; {@link #UNKNOWN} if unavailable
 * @param diskTotalBytes the size of that volume; {@link #UNKNOWN} if unavailable
 * @param groups the Raft groups of which it has a replica
 * @param settings the reported settings; null until all nodes support this field
 */
public record NodeFigures(
        String version,
        long uptimeMillis,
        long heapUsedBytes,
        long heapMaxBytes,
        long diskFreeBytes,
        long diskTotalBytes,
        List<GroupLag> groups,
        @Since(FeatureBound.REVISED_RULES) @Nullable Settings settings) {

    /**
     * The node's settings that are reported to operators.
     *
     * @param errors see {@link SettingErrors}
     */
    public record Settings(boolean authenticationRequired, List<String> errors) {

        /** Returns these settings with further errors. */
        public Settings with(Stream<String> more) {
            return new Settings(
                    authenticationRequired, Stream.concat(errors.stream(), more).toList());
        }
    }

    public static final long UNKNOWN = -1;

    public NodeFigures {
        groups = List.copyOf(groups);
    }

    /**
     * How far a replica is behind.
     *
     * @param lag number of committed log entries that it has yet to apply; {@link #UNKNOWN} if the node has no contact
     *     with a leader
     */
    public record GroupLag(String group, long lag) {

        static GroupLag of(RaftGroupView view) {
            boolean knows = view.leader() != null && view.commitIndex() >= 0 && !view.isCutOff();
            return new GroupLag(view.group(), knows ? view.lag() : UNKNOWN);
        }
    }

    /** The lag of each replica that this node has. */
    public static List<GroupLag> lags(List<RaftGroupView> views) {
        return views.stream()
                .filter(view -> view.role() != RaftRole.ABSENT)
                .map(GroupLag::of)
                .toList();
    }
}
