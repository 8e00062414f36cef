package io.holdfast.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/** Identifies the Git commit that this server was built from. Uncommitted changes are not reflected. */
public final class BuildCommit {

    private static final String RESOURCE = "/META-INF/commit.properties";
    private static final Optional<String> CURRENT = from(load());

    private BuildCommit() {}

    /** Returns the commit; empty if the build could not determine it. */
    public static Optional<String> current() {
        return CURRENT;
    }

    static Optional<String> from(Properties recorded) {
        return Stream.of("specified", "archive", "checkout")
                .map(source -> recorded.getProperty(source, ""))
                .filter(value -> !value.isEmpty() && !isPlaceholder(value))
                .findFirst();
    }

    private static boolean isPlaceholder(String value) {
        return value.startsWith("@") || value.startsWith("$");
    }

    private static Properties load() {
        try (var resource = BuildCommit.class.getResourceAsStream(RESOURCE)) {
            var properties = new Properties();
            if (resource != null) {
                properties.load(resource);
            }
            return properties;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + RESOURCE, e);
        }
    }
}
