/**
 * Requests between nodes, beside those of Raft itself. {@link PeerClients} asks, {@link PeerService} answers.
 */
@NullMarked
package io.holdfast.raft.peer;

import org.jspecify.annotations.NullMarked;
