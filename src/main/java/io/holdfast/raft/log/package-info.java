/**
 * From a request to the state. {@link ProposalBatcher} puts it into the log, {@link ReplicaStateMachine} applies it.
 * {@link LeaderTasks} appends what time alone makes due.
 */
@NullMarked
package io.holdfast.raft.log;

import org.jspecify.annotations.NullMarked;
