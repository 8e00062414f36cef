/**
 * This node's replica of a Raft group: linearizable reads, limits of disk and memory, and the detectors that keep the
 * group moving. Begin with {@link LocalGroup}.
 */
@NullMarked
package io.holdfast.raft.group;

import org.jspecify.annotations.NullMarked;
