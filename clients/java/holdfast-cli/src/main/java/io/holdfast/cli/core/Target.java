package io.holdfast.cli.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.ApiRequest;
import java.net.URLEncoder;
import org.jspecify.annotations.Nullable;

/** The percent-encoded path and query of an operation of the API. */
public record Target(String encoded) {

    /** Returns the path below {@code /api/v1} with these segments, which may be any names. */
    public static Target of(String... segments) {
        var path = new StringBuilder("/api/v1");
        for (var segment : segments) {
            path.append('/').append(encode(Input.name(segment)));
        }
        return new Target(path.toString());
    }

    /** Adds a query parameter, unless the value is null. */
    public Target with(String name, @Nullable Object value) {
        return value == null
                ? this
                : new Target(encoded + (encoded.contains("?") ? '&' : '?') + name + '=' + encode(value.toString()));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    public ApiRequest request(String method) {
        return new ApiRequest(method, encoded);
    }

    /** @param json the text of a document, or a value for {@link Document#write} */
    public ApiRequest request(String method, Object json) {
        var text = json instanceof String given ? given : Document.write(json);
        return request(method).body(text.getBytes(UTF_8), "application/json");
    }
}
