package io.holdfast.web;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Pagination of lists, with opaque cursors. */
public final class Page {

    static final int LIMIT_MAX = 500;
    static final int LIMIT_DEFAULT = 100;

    /** The version of the cursor format. */
    private static final char FORM = '1';

    /** The heap for a row with long names, while its page is collected from the groups and nodes. */
    private static final int ROW_BYTES = 1_024;

    private Page() {}

    /** Reserves memory of the current request for this many rows, and returns that number. */
    public static int reserve(int rows) {
        RequestMemory.current().reserve((long) ROW_BYTES * rows);
        return rows;
    }

    /** Encodes a cursor that continues after this row; null if there is no further page. */
    public static @Nullable String cursorAfter(@Nullable Object last) {
        return last == null
                ? null
                : Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString((FORM + last.toString()).getBytes(StandardCharsets.UTF_8));
    }

    /** Decodes the row after which the cursor continues; null if there is no cursor. */
    public static @Nullable String rowBefore(@Nullable String cursor) {
        if (cursor == null || cursor.isEmpty()) {
            return null;
        }
        try {
            var text = new String(Base64.getUrlDecoder().decode(cursor), StandardCharsets.UTF_8);
            if (text.length() > 1 && text.charAt(0) == FORM) {
                return text.substring(1);
            }
        } catch (IllegalArgumentException _) {
            // rejected below
        }
        throw ProblemException.badRequest("the cursor is not one that a list returned; leave it out to start again");
    }
}
