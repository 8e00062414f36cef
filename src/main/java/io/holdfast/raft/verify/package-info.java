/**
 * Compares this node's replicas with those of the other nodes. Diverged replicas are taken out of service and rebuilt.
 */
@NullMarked
package io.holdfast.raft.verify;

import org.jspecify.annotations.NullMarked;
