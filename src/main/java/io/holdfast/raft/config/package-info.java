/** The properties of a node and its cluster, and their validation. */
@NullMarked
package io.holdfast.raft.config;

import org.jspecify.annotations.NullMarked;
