package io.holdfast.session;

import io.holdfast.core.Text;
import java.util.Map;

/**
 * Limits of sessions besides {@link io.holdfast.core.SessionBounds}. They are frozen and cannot be configured, because
 * the meaning of log entries depends on them.
 */
public final class SessionLimits {

    public static final int SESSIONS_MAX = 100_000;
    /**
     * The highest value to which a sequence may be advanced: below the limit of exact integers in JSON, with enough
     * left for centuries.
     */
    public static final long SEQUENCE_MAX = 1L << 52;

    public static final int METADATA_ENTRIES_MAX = 16;
    public static final int METADATA_LENGTH_MAX = 1_024;

    private SessionLimits() {}

    static void checkMetadata(Map<String, String> metadata) {
        if (metadata.size() > METADATA_ENTRIES_MAX) {
            throw new IllegalArgumentException("metadata must have at most " + METADATA_ENTRIES_MAX + " entries");
        }
        int length = 0;
        for (var entry : metadata.entrySet()) {
            length += entry.getKey().length() + entry.getValue().length();
            Text.check("a metadata key", entry.getKey());
            Text.check("metadata", entry.getValue());
        }
        if (length > METADATA_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "metadata must have at most " + METADATA_LENGTH_MAX + " characters in total");
        }
    }
}
