/**
 * The write path of a request. {@link ProposalBatcher} puts it into the log, {@link ReplicaStateMachine} applies it.
 * {@link LeaderTasks} appends the entries for deadlines and session expiry.
 */
@NullMarked
package io.holdfast.raft.log;

import org.jspecify.annotations.NullMarked;
