package io.holdfast.cache;

/**
 * The lease of a client, as its node sees it.
 *
 * @param leaseMillis the remaining time of the lease
 * @param copies the number of copies that the client may have
 * @param unconfirmed the number of invalidations that it has not confirmed
 */
public record ClientView(String client, String principal, long leaseMillis, long copies, long unconfirmed) {}
