package io.holdfast.web;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/** Reads the {@code Prefer} header (RFC 7240). Nodes of earlier versions ignore the preferences that they do not know. */
public final class Preferences {

    private Preferences() {}

    /** Returns the preferences of the request, in lower case. */
    public static List<String> of(HttpServletRequest request) {
        return Collections.list(request.getHeaders("Prefer")).stream()
                .flatMap(header -> Arrays.stream(header.split(",")))
                .map(name -> name.strip().toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Whether a request that only creates a resource also accepts an existing one with compatible settings. */
    public static boolean declares(HttpServletRequest request) {
        return request.getHeader("If-None-Match") != null && of(request).contains("declare");
    }
}
