/**
 * The snapshots that a backup reads ({@link SnapshotCopies}), and a new cluster from one ({@link ClusterRestore}).
 */
@NullMarked
package io.holdfast.raft.backup;

import org.jspecify.annotations.NullMarked;
