package io.holdfast.cli.core;

import java.io.IOException;
import java.util.Objects;
import java.util.Properties;

/**
 * The version of this program.
 *
 * @param commit empty if the build did not name one
 */
public record Build(String version, String commit) {

    /** The feature level of the server of this version. */
    public static final int FEATURE_LEVEL = 11;

    public static Build read() throws IOException {
        var properties = new Properties();
        try (var in = Objects.requireNonNull(Build.class.getResourceAsStream("build.properties"))) {
            properties.load(in);
        }
        return new Build(properties.getProperty("version", ""), properties.getProperty("commit", ""));
    }
}
