/**
 * The interfaces through which the rest of the node uses the Raft groups (to propose, read, wait and find the leader),
 * and background tasks that operate on these groups.
 */
@NullMarked
package io.holdfast.cluster;

import org.jspecify.annotations.NullMarked;
