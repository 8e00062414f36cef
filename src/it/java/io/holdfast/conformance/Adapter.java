package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import tools.jackson.databind.JsonNode;

/** A program that maps the calls of scenarios to a client, as declared in {@code adapters.json}. */
record Adapter(String name, JsonNode declaration) {

    static final Path SUITE = Path.of("clients", "conformance");

    static List<Adapter> all() {
        return JsonPatterns.JSON
                .readTree(SUITE.resolve("adapters.json"))
                .propertyStream()
                .map(it -> new Adapter(it.getKey(), it.getValue()))
                .toList();
    }

    /** Returns the adapters that {@code -Dholdfast.adapters} selects, ready to run. Skips the test without it. */
    static List<Adapter> selected() {
        var wanted = System.getProperty("holdfast.adapters", "");
        assumeTrue(!wanted.isEmpty(), "needs the tools that clients/conformance/run installs");
        var selected = all().stream().filter(it -> it.name.matches(wanted)).toList();
        assertThat(selected).as("adapters that match %s", wanted).isNotEmpty();
        if (selected.stream().anyMatch(it -> it.name.equals("java"))) {
            compileJava();
        }
        return selected;
    }

    /** The server's build does not depend on the Java client. String concatenation is inlined to start faster. */
    private static void compileJava() {
        var arguments =
                "-proc:none -XDstringConcat=inline -d target/conformance --source-path=clients/java/holdfast-client/src/main/java"
                        + " src/it-client/java/io/holdfast/conformance/JavaAdapter.java";
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.split(" ")))
                .isZero();
    }

    boolean runs(Scenario scenario) {
        return declaration.path("exceptions").propertyNames().stream().noneMatch(scenario.name()::matches);
    }

    Adapter with(String variable, String value) {
        var copy = declaration.deepCopy();
        copy.withObjectProperty("environment").put(variable, value);
        return new Adapter(name, copy);
    }

    ProcessBuilder command(JsonNode options) {
        var command = new ArrayList<String>();
        declaration
                .path("command")
                .forEach(word -> command.add(word.asString().replace("${java.home}", System.getProperty("java.home"))));
        command.add(options.toString());
        var builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(variable -> variable.startsWith("HOLDFAST_"));
        declaration
                .path("environment")
                .forEachEntry((variable, value) -> builder.environment().put(variable, value.asString()));
        return builder;
    }
}
