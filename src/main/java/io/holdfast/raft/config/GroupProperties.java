package io.holdfast.raft.config;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The number of groups, their initial state, and their request timeouts.
 *
 * @param dataGroups the number of groups besides the coordination group; fixed when the cluster is formed
 * @param dataReplicas how many nodes have a replica of each data group; if there are no more nodes than that, all have
 *     one
 * @param requestTimeout how long a change waits to be committed before its outcome is reported as unknown
 * @param leaderWait how long a change to a data group waits while the group has no leader
 * @param restore the backup that the nodes form the cluster from; null for an empty cluster
 */
@ConfigurationProperties("holdfast")
public record GroupProperties(
        @DefaultValue("3") int dataGroups,
        @DefaultValue("3") int dataReplicas,
        @DefaultValue("10s") Duration requestTimeout,
        @DefaultValue("2s") Duration leaderWait,
        @Nullable Path restore) {

    static final int DATA_GROUPS_MAX = 16;

    private static final int DATA_REPLICAS_MAX = 9;

    @ConstructorBinding
    public GroupProperties {
        if (dataGroups < 0 || dataGroups > DATA_GROUPS_MAX) {
            throw new ConfigurationRefusedException("holdfast.data-groups is " + dataGroups + "; use 0 to "
                    + DATA_GROUPS_MAX + ", the same on all nodes, for example 3");
        }
        if (dataReplicas < 1 || dataReplicas > DATA_REPLICAS_MAX) {
            throw new ConfigurationRefusedException("holdfast.data-replicas is " + dataReplicas + "; use 1 to "
                    + DATA_REPLICAS_MAX + ", preferably an odd number, the same on all nodes, for example 3");
        }
    }

    /** The groups of a cluster that begins empty. */
    public GroupProperties(int dataGroups, int dataReplicas, Duration requestTimeout, Duration leaderWait) {
        this(dataGroups, dataReplicas, requestTimeout, leaderWait, null);
    }
}
