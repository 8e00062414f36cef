/**
 * Connections between nodes. Calls use gRPC's interfaces, but each has its own socket instead of an HTTP/2 stream, so
 * a message involves only the sending and the handling thread. {@link PeerChannel} is the client, {@link PeerPort} the
 * server.
 */
@NullMarked
package io.holdfast.raft.transport;

import org.jspecify.annotations.NullMarked;
