/**
 * Founding, joining and leaving a cluster, and which nodes hold and lead each group. Start with {@link
 * ClusterBootstrap} and {@link ClusterMembership}.
 */
@NullMarked
package io.holdfast.raft.membership;

import org.jspecify.annotations.NullMarked;
