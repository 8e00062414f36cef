package io.holdfast.cache.protocol;

/**
 * Permits a node to keep a copy and to read it without asking the home.
 *
 * @param term the term of the home that granted it
 * @param number the serial number of the grant at that home
 * @param incarnation the incarnation of the node's lease when it asked; the grant ends with that lease
 * @param alone whether no other node had a copy when it was granted
 */
public record CopyGrant(long term, long number, long incarnation, boolean alone) {}
