package io.holdfast.api;

import java.util.List;
import java.util.Map;

/**
 * One request of an {@link HttpFile}, with its expectations.
 *
 * @param title the text after ###
 * @param name the name by which later examples refer to its response; may be empty
 * @param after the command to run before the request; may be empty
 * @param disabled the condition under which the request is omitted, such as {@code cluster.groups.length == 2}; may be
 *     empty
 * @param line the line number of the request
 */
public record HttpExample(
        String title,
        String name,
        String after,
        String disabled,
        int line,
        String method,
        String url,
        Map<String, String> headers,
        String body,
        boolean followsRedirects,
        List<Expectation> expectations) {}
