package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import tools.jackson.databind.JsonNode;

/** A program that maps the calls of scenarios to a client, as declared in {@code adapters.json}. */
record Adapter(String name, JsonNode declaration) {

    static final Path SUITE = Path.of("clients", "conformance");

    /** The build copies the Java client's classes to those of the tests. */
    static final String CLIENT_CLASSES = "target/test-classes";

    private static final String SPRING_SOURCE = "src/it/java/io/holdfast/conformance/SpringAdapter.java";
    private static final String SPRING_CLASSES = "target/conformance";
    private static final String STARTER = "clients/java/holdfast-spring-boot-starter/target/classes";

    /** The starter's required dependencies. The server's other libraries would configure themselves in an application. */
    private static final Pattern SPRING_LIBRARIES = Pattern.compile(
            "/(spring-(boot|boot-autoconfigure|core|context|beans|aop|expression|messaging)|jackson-(core|databind|annotations)"
                    + "|micrometer-(observation|commons)|slf4j-api|commons-logging|jspecify)-\\d[^/]*jar$");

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

        return selected;
    }

    /** Returns the adapters, followed by that of the starter if they include Java. */
    static List<Adapter> andSpring(List<Adapter> adapters) {
        var spring = adapters.stream().filter(it -> it.name.equals("java")).map(Adapter::withSpring);
        return Stream.concat(adapters.stream(), spring).toList();
    }

    /** Returns the class path of the Java client and the starter, with the server's copy of Spring. */
    static String springClassPath() {
        assertThat(Path.of(STARTER))
                .as("the output of ./mvnw -f clients/java compile")
                .isDirectory();
        var libraries = Pattern.compile(File.pathSeparator)
                .splitAsStream(System.getProperty("java.class.path"))
                .filter(SPRING_LIBRARIES.asPredicate());
        return Stream.concat(Stream.of(CLIENT_CLASSES, STARTER), libraries)
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Returns this Java adapter with the starter's listeners as its workers, and cached methods as its loads. */
    private Adapter withSpring() {
        var path = SPRING_CLASSES + File.pathSeparator + springClassPath();
        String[] arguments = {"-proc:none", "-d", SPRING_CLASSES, "--class-path=" + path, SPRING_SOURCE};
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
        var copy = declaration.deepCopy();
        var command = copy.withArrayProperty("command");
        command.set(command.size() - 2, path);
        command.set(command.size() - 1, "io.holdfast.conformance.SpringAdapter");
        return new Adapter("spring", copy);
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
