/**
 * The server of Apache Ratis, its settings, and the workarounds that docs/internals/ratis.md explains.
 */
@NullMarked
package io.holdfast.raft.ratis;

import org.jspecify.annotations.NullMarked;
