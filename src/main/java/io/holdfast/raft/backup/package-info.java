/** Copies snapshots for backups, and restores a new cluster from a backup. Start with {@link ClusterRestore}. */
@NullMarked
package io.holdfast.raft.backup;

import org.jspecify.annotations.NullMarked;
