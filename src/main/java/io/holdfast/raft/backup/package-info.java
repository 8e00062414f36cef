/**
 * The snapshots that a backup reads, and a new cluster from a backup. Begin with {@link ClusterRestore}.
 */
@NullMarked
package io.holdfast.raft.backup;

import org.jspecify.annotations.NullMarked;
