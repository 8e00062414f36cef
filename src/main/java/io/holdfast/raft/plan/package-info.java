/**
 * Decides on members and leaders, as pure functions of immutable views. See docs/internals/membership.md
 * and docs/internals/reachability.md.
 */
@NullMarked
package io.holdfast.raft.plan;

import org.jspecify.annotations.NullMarked;
