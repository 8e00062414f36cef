package io.holdfast.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.springframework.util.FileSystemUtils;

/** An edit of the Python client that a scenario must detect in the given step, counted from 1. */
record BrokenRule(String scenario, int step, String file, String find, String replace) {

    private static final Path SOURCES = Path.of("clients", "python", "src");
    private static final String PACKAGE = "holdfast_client";

    static List<BrokenRule> all() {
        return List.of(JsonPatterns.JSON.readValue(Adapter.SUITE.resolve("broken-rules.json"), BrokenRule[].class));
    }

    String source() throws IOException {
        return Files.readString(SOURCES.resolve(PACKAGE, file));
    }

    /** Returns an edited copy of the client's sources. */
    Path applyBelow(Path parent) throws IOException {
        var copy = Files.createTempDirectory(parent, scenario);
        FileSystemUtils.copyRecursively(SOURCES, copy);
        Files.writeString(copy.resolve(PACKAGE, file), source().replace(find, replace));
        return copy;
    }
}
