/**
 * Connections between nodes. Calls have the shape of gRPC's, and each has a socket of its own instead of an HTTP/2 stream:
 * a message then passes no thread but the one that sends it and the one that handles it. gRPC itself is spoken only with
 * nodes of the first version. {@link PeerChannel} calls, {@link PeerPort} answers.
 */
@NullMarked
package io.holdfast.raft.transport;

import org.jspecify.annotations.NullMarked;
