package io.holdfast.cache;

/**
 * Permits its holder to fill a missing entry, provided that the key does not change in the meantime. It is soft state
 * of the group's leader; the state machine only checks that nothing has changed since.
 *
 * @param term the term of the leader that granted it
 * @param number the serial number of the lease at that leader
 * @param basis the sequence up to which the leader had applied the log when it granted the lease
 */
public record FillLease(long term, long number, long basis) {}
