/**
 * This node's replica of a Raft group ({@link LocalGroup}): linearizable reads ({@link ReadIndex}), limits of disk and
 * memory, and the detectors that keep the group moving.
 */
@NullMarked
package io.holdfast.raft.group;

import org.jspecify.annotations.NullMarked;
