package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the Java examples in the documentation are excerpts of compiled sources. */
class DocumentationTest {

    private static final Path ROOT = Path.of(System.getProperty("holdfast.root"));
    private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    /** The content of each source file, without white space. */
    private static final List<String> SOURCES = new ArrayList<>();

    @BeforeAll
    static void readSources() throws IOException {
        for (var file : sourceFiles()) {
            SOURCES.add(withoutWhiteSpace(Files.readString(file)));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "README.md",
                "docs/guides/idempotent-consumer.md",
                "docs/guides/outbox.md",
                "docs/guides/testing.md",
                "docs/guides/from-curator.md",
                "docs/guides/from-sqs-rabbitmq.md",
                "docs/reference/spring-transactions.md",
                "docs/reference/cache-copies.md",
                "docs/reference/clients.md",
                "docs/reference/spring.md",
                "docs/reference/spring-cache.md"
            })
    void everyJavaExampleOccursInASourceFile(String page) throws IOException {
        var examples = EXAMPLE.matcher(Files.readString(ROOT.resolve(page)))
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toCollection(ArrayList::new));
        assertFalse(examples.isEmpty(), page + " has no Java example");
        for (var code : SOURCES) {
            examples.removeIf(example -> code.contains(withoutWhiteSpace(example)));
        }
        assertEquals(List.of(), examples, "examples of " + page + " that no source file contains");
    }

    @Test
    void everyRecipeIsLinked() throws IOException {
        var page = Files.readString(ROOT.resolve("docs/reference/clients.md"));
        for (var recipe : Recipe.values()) {
            assertTrue(page.contains("(../../clients/recipes/" + recipe.source().getFileName() + ")"), recipe.name());
        }
    }

    /** Skips the build directories, in which other tests create and delete files. */
    private static List<Path> sourceFiles() throws IOException {
        var sources = new ArrayList<Path>();
        try (var modules = Files.list(ROOT.resolve("clients/java"))) {
            for (var tree : modules.map(module -> module.resolve("src"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (var files = Files.walk(tree)) {
                    files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
                }
            }
        }
        return sources;
    }

    private static String withoutWhiteSpace(String code) {
        return code.replaceAll("\\s+", "");
    }
}
