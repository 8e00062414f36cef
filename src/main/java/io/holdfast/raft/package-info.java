/**
 * Replication with Raft, implemented by Apache Ratis. {@link RaftNode} assembles a node from the packages below, and
 * {@link NodeLifecycle} starts and stops it. {@link RatisCoordinationGroup} and {@link RoutedDataGroup} take the
 * requests of this node, {@link PeerRequestDispatcher} those of others.
 */
@NullMarked
package io.holdfast.raft;

import org.jspecify.annotations.NullMarked;
