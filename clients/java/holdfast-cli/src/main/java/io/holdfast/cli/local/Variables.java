package io.holdfast.cli.local;

import io.holdfast.cli.core.CommandFailure;
import java.nio.file.Path;
import java.util.Map;

/** The environment with the settings of {@code .env}. An empty variable counts as not set. */
record Variables(Map<String, String> all) {

    String text(String name, String otherwise) {
        return isSet(name) ? all.getOrDefault(name, "") : otherwise;
    }

    boolean isSet(String name) {
        return !all.getOrDefault(name, "").isEmpty();
    }

    /** Returns the JDK for the nodes and the build. */
    Path javaHome() {
        return Path.of(text("JAVA_HOME", System.getProperty("java.home")));
    }

    int number(String name, int otherwise) {
        return parseNumber(name, text(name, Integer.toString(otherwise)));
    }

    static int parseNumber(String name, String value) {
        if (!value.matches("[0-9]{1,9}")) {
            throw CommandFailure.failed(name + " must be a number, not '" + value + "'");
        }
        return Integer.parseInt(value);
    }
}
