package io.holdfast.cli.core;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Provides the hash function of backups and audit logs. */
public final class Digests {

    private Digests() {}

    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }
}
