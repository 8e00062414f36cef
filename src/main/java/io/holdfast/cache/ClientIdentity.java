package io.holdfast.cache;

/**
 * Identifies an application process that keeps copies.
 *
 * @param name chosen by the process
 * @param principal the authenticated caller; empty if authentication is off
 * @param keyId identifies the caller's credential, so that no other one can use or renew the lease
 */
public record ClientIdentity(String name, String principal, String keyId) {}
