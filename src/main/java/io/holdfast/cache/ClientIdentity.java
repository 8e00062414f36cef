package io.holdfast.cache;

/**
 * Identifies an application process that keeps copies.
 *
 * @param name chosen by the process
 * @param principal the authenticated caller; empty if authentication is off
 * @param keyId identifies the caller's API key, or the permissions of its JWT; others cannot use or renew the lease
 */
public record ClientIdentity(String name, String principal, String keyId) {

    /** Whether both identify the same process, whose credential may have changed. */
    public boolean isSameProcess(ClientIdentity other) {
        return name.equals(other.name) && principal.equals(other.principal);
    }
}
