/** Holdfast: locks, queues and a coherent cache, replicated with Raft across a small cluster. */
@NullMarked
package io.holdfast;

import org.jspecify.annotations.NullMarked;
