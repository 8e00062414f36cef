package io.holdfast.core;

import org.jspecify.annotations.Nullable;

/**
 * The syntax of the names of locks, queues, caches and other resources. It is independent of the platform's Unicode
 * version: all nodes must agree on what a log entry means. The HTTP layer validates client requests more strictly.
 */
public final class NameSyntax {

    /** The maximum length of a name in UTF-8 bytes. */
    public static final int BYTES_MAX = 255;

    private NameSyntax() {}

    public static boolean isValid(String name) {
        return flaw(name) == null;
    }

    /** @param what describes the name in error messages, such as "a lock's name" */
    public static void check(String what, String name) {
        var flaw = flaw(name);
        if (flaw != null) {
            throw new IllegalArgumentException(what + ' ' + flaw);
        }
    }

    /**
     * The level that a node needs to read the name, see {@link FeatureBound}: level 1 allows only ASCII
     * letters, digits and {@code . _ - :}.
     */
    public static int featureLevel(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean isOld =
                    (c >= 'a' && c <= 'z') || (c >= '-' && c <= ':' && c != '/') || (c >= 'A' && c <= 'Z') || c == '_';
            if (!isOld) {
                return FeatureBound.NAMES;
            }
        }
        return FeatureBound.FIRST;
    }

    /**
     * Why the name is invalid; null if it is valid. Names are path segments, and clients and proxies remove {@code .}
     * and {@code ..} from paths.
     */
    private static @Nullable String flaw(String name) {
        if (name.isEmpty()) {
            return "is empty; use 1 to " + BYTES_MAX + " bytes of text";
        }
        if (name.equals(".") || name.equals("..")) {
            return "must not be . or .., because clients and proxies remove those from paths";
        }
        int bytes = Text.bytesOf(name);
        if (bytes < 0) {
            return Text.BROKEN;
        }
        if (bytes > BYTES_MAX) {
            return "must have at most " + BYTES_MAX + " bytes in UTF-8, not " + bytes;
        }
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (isControl(c)) {
                return "must not contain control characters; remove " + Text.codeOf(c) + " at position " + (i + 1);
            }
        }
        return null;
    }

    /** Whether the character is a control character: C0, DEL or C1. */
    private static boolean isControl(char c) {
        return c < 0x20 || (c >= 0x7f && c < 0xa0);
    }
}
