package io.holdfast.web;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.util.regex.Pattern;
import org.springframework.http.HttpHeaders;

/** The path under which a proxy publishes this node, from {@code X-Forwarded-Prefix}. */
public final class PathPrefix {

    private static final String HEADER = "X-Forwarded-Prefix";

    /**
     * Only unreserved characters are allowed, so a prefix cannot refer to another host or break out of a JSON string.
     */
    private static final Pattern PATH = Pattern.compile("(?:/[A-Za-z0-9._~%-]++)*+/?");

    private PathPrefix() {}

    /**
     * The prefix without a trailing slash; empty if there is none. A node that forwards a request adds it itself.
     *
     * @throws ProblemException if the header is not a path
     */
    public static String of(HttpServletRequest request) {
        var prefix = request.getHeader(HEADER);
        if (prefix == null || request.getHeader(Api.FORWARDED) != null) {
            return "";
        }
        if (!PATH.matcher(prefix).matches()) {
            throw ProblemException.badRequest(
                    HEADER + " must be a path such as /holdfast, not " + RequestInput.quoted(prefix));
        }
        return prefix.endsWith("/") ? prefix.substring(0, prefix.length() - 1) : prefix;
    }

    /** A response that puts the prefix before the paths in {@code Location}. */
    public static HttpServletResponse applyTo(HttpServletRequest request, HttpServletResponse response) {
        var prefix = of(request);
        return prefix.isEmpty() ? response : new PrefixedResponse(response, prefix);
    }

    private static final class PrefixedResponse extends HttpServletResponseWrapper {

        private final String prefix;

        private PrefixedResponse(HttpServletResponse response, String prefix) {
            super(response);
            this.prefix = prefix;
        }

        @Override
        public void setHeader(String name, String value) {
            super.setHeader(name, prefixed(name, value));
        }

        @Override
        public void addHeader(String name, String value) {
            super.addHeader(name, prefixed(name, value));
        }

        private String prefixed(String name, String value) {
            return name.equalsIgnoreCase(HttpHeaders.LOCATION) && value.startsWith("/") ? prefix + value : value;
        }
    }
}
