/**
 * Durable files: snapshots, the databases of large state, the acknowledged log index, the node's identity, and the
 * check and repair of the Raft log.
 */
@NullMarked
package io.holdfast.disk;

import org.jspecify.annotations.NullMarked;
