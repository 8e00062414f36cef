package io.holdfast.core;

/**
 * Identifies one request of one principal, so that retries are recognised (Idempotent Receiver).
 *
 * @param principal the authenticated sender of the request; empty without authentication
 * @param key the client's {@code Idempotency-Key}, or one that the node generated in its place
 */
public record IdempotencyKey(String principal, String key) {

    public static final int KEY_LENGTH_MAX = 128;

    /** The first character of keys that a node generated. */
    public static final char MINTED = '~';

    /** Separates the key of a request from the name of one of its parts. */
    public static final char PART = '/';

    public static final int PRINCIPAL_LENGTH_MAX = 255;

    public IdempotencyKey {
        if (principal.length() > PRINCIPAL_LENGTH_MAX) {
            throw new IllegalArgumentException("a principal must have at most " + PRINCIPAL_LENGTH_MAX + " characters");
        }
        Text.check("a principal", principal);
        if (key.isEmpty() || key.length() > KEY_LENGTH_MAX || !key.chars().allMatch(c -> c > 0x20 && c < 0x7f)) {
            throw new IllegalArgumentException(
                    "an idempotency key must be 1 to " + KEY_LENGTH_MAX + " visible ASCII characters without spaces");
        }
    }

    /**
     * Whether a node generated the key, so that the client cannot have used it before receiving a response. False for
     * the derived keys of sub-requests: after an unknown outcome the client retries with the generated key, and later
     * sub-requests depend on the outcomes of earlier ones.
     */
    public boolean isMinted() {
        return key.charAt(0) == MINTED && key.indexOf(PART) < 0;
    }
}
