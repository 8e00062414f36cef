package io.holdfast.startup;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Finds Redis settings that have no effect, or cannot work. */
final class RedisUrlCheck {

    private static final String PREFIX = "spring.data.redis.";

    private RedisUrlCheck() {}

    static List<String> warnings(Environment environment) {
        var settings = Binder.get(environment);
        boolean backsCaches = "true".equalsIgnoreCase(environment.getProperty("holdfast.cache.redis.enabled"));
        var nodes = settings.bind(PREFIX + "cluster.nodes", Bindable.listOf(String.class))
                .orElseGet(List::of);
        return backsCaches && !nodes.isEmpty()
                ? List.of(PREFIX + "cluster.nodes is set, but Redis Cluster cannot back a cache; use a Redis with one"
                        + " primary, with or without Sentinel")
                : List.of();
    }

    /** Given a URL, Spring Boot uses only the credentials in the URL. */
    static List<String> errors(Environment environment) {
        var settings = Binder.get(environment);
        var url = settings.bind(PREFIX + "url", String.class).orElseGet(() -> "");
        if (url.isEmpty()) {
            return List.of();
        }
        var credentials = credentials(url);
        if (credentials == null) {
            // Spring Boot would log the URL, including its password.
            return List.of(PREFIX + "url must have the form redis://USER:PASSWORD@HOST:PORT, or begin with rediss://;"
                    + " percent-encode special characters of the password");
        }
        int colon = credentials.indexOf(':');
        return Stream.of(
                        Map.entry(PREFIX + "username", credentials.substring(0, Math.max(0, colon))),
                        Map.entry(PREFIX + "password", credentials.substring(colon + 1)))
                .filter(used -> {
                    var given = settings.bind(used.getKey(), String.class).orElseGet(() -> "");
                    return !given.isEmpty() && !given.equals(used.getValue());
                })
                .map(used -> used.getKey() + " has no effect with " + PREFIX + "url; put it into the URL, or set "
                        + PREFIX + "host and port instead of the URL")
                .toList();
    }

    /** Returns null if the URL is invalid. */
    private static @Nullable String credentials(String url) {
        try {
            var uri = new URI(url);
            return "redis".equals(uri.getScheme()) || "rediss".equals(uri.getScheme())
                    ? Objects.requireNonNullElse(uri.getUserInfo(), "")
                    : null;
        } catch (URISyntaxException _) {
            return null;
        }
    }
}
