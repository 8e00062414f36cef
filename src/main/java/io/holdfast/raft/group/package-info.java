/**
 * This node's replica of a Raft group: linearizable reads, disk and memory limits, and stall detectors. Start with
 * {@link LocalGroup}.
 */
@NullMarked
package io.holdfast.raft.group;

import org.jspecify.annotations.NullMarked;
