package io.holdfast.cluster;

/**
 * A member's confirmation of its current term. For ReadIndex, the leader of that term counts it as an acknowledgement
 * of its leadership at the time the confirmation was sent.
 *
 * @param peer its peer id in the group's configuration
 */
public record TermConfirmation(String peer, long term) {}
