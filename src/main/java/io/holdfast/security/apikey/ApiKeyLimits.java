package io.holdfast.security.apikey;

/** Limits of API keys. They are frozen and cannot be configured, because the meaning of log entries depends on them. */
public final class ApiKeyLimits {

    public static final int KEYS_MAX = 10_000;

    /** The number of keys that a principal can have at a time: the current one and its successor. */
    public static final int LIVE_MAX = 2;

    public static final int PRINCIPAL_LENGTH_MAX = 128;
    public static final long TTL_MILLIS_MAX = 10L * 366 * 86_400_000;

    private ApiKeyLimits() {}

    static void check(String principal, long ttlMillis) {
        boolean printable = principal.chars().allMatch(c -> c > 0x20 && c < 0x7f);
        if (principal.isEmpty() || principal.length() > PRINCIPAL_LENGTH_MAX || !printable) {
            throw new IllegalArgumentException("a principal must be 1 to " + PRINCIPAL_LENGTH_MAX
                    + " visible ASCII characters without spaces, such as billing-worker");
        }
        if (ttlMillis < 0 || ttlMillis > TTL_MILLIS_MAX) {
            throw new IllegalArgumentException(
                    "the ttl of a key must be at most ten years; omit it for a key that never expires");
        }
    }
}
