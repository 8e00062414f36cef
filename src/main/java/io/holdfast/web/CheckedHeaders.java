package io.holdfast.web;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Locale;
import java.util.Set;

/**
 * The request headers that an operation must either honour or reject. All other headers are always accepted, because
 * clients and proxies add them automatically.
 */
public final class CheckedHeaders {

    private static final String OWN = "holdfast-";

    private static final Set<String> OTHERS =
            Set.of("if-match", "if-none-match", "if-unmodified-since", "if-fence", "cache-tag", "fill-lease");

    private CheckedHeaders() {}

    /** @param name in lower case */
    public static boolean isChecked(String name, String method) {
        // HTTP caches add If-None-Match to any read, and a read without an ETag always fulfils it.
        return name.startsWith(OWN) || (OTHERS.contains(name) && !(name.equals("if-none-match") && isRead(method)));
    }

    /** Whether the header is single-valued. */
    public static boolean isSingle(String name) {
        return name.startsWith(OWN) || name.equals("if-fence");
    }

    /** Whether the request has a header whose validity depends on the operation. */
    public static boolean hasAny(HttpServletRequest request) {
        for (var names = request.getHeaderNames(); names.hasMoreElements(); ) {
            if (isChecked(names.nextElement().toLowerCase(Locale.ROOT), request.getMethod())) {
                return true;
            }
        }
        return false;
    }

    public static boolean isRead(String method) {
        return method.equals("GET") || method.equals("HEAD");
    }
}
