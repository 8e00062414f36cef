package io.holdfast.conformance;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** A file of {@code clients/conformance/scenarios}. */
record Scenario(String name, JsonNode definition) {

    static List<Scenario> all() throws IOException {
        try (var files = Files.list(Adapter.SUITE.resolve("scenarios"))) {
            return files.sorted()
                    .map(file -> named(file.getFileName().toString().replace(".json", "")))
                    .toList();
        }
    }

    static Scenario named(String name) {
        return new Scenario(name, JsonPatterns.JSON.readTree(Adapter.SUITE.resolve("scenarios", name + ".json")));
    }

    /** Returns whether the nodes must respond within seconds, which they do once the other scenarios have warmed them up. */
    boolean isTimed() {
        return definition.has("timed");
    }

    /** Returns whether the scenario needs so much processor time that it would disturb the timed ones. */
    boolean isHeavy() {
        return definition.has("heavy");
    }

    /** Returns the program that runs in front of the proxies, with the manual's configuration. */
    Optional<String> balancer() {
        return definition.optional("balancer").map(JsonNode::asString);
    }

    boolean isSelected() {
        return selects(name);
    }

    /** Returns whether the long checks, and those that repeat others, also run. */
    static boolean isThorough() {
        return Boolean.getBoolean("holdfast.thorough");
    }

    static boolean selects(String name) {
        return JsonPatterns.finds(System.getProperty("holdfast.scenarios", ""), name);
    }
}
