/**
 * Requests between nodes, other than those of Raft itself. {@link PeerClients} is the client, {@link PeerService} the
 * server.
 */
@NullMarked
package io.holdfast.raft.peer;

import org.jspecify.annotations.NullMarked;
