/**
 * The properties of a node and its cluster, and how a wrong one is refused.
 */
@NullMarked
package io.holdfast.raft.config;

import org.jspecify.annotations.NullMarked;
