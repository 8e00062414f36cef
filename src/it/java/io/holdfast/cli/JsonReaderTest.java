package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares the command-line client's JSON parser, an awk program, with Jackson. */
@DisabledOnOs(OS.WINDOWS)
class JsonReaderTest {

    private static final JsonMapper MAPPER = JsonMapper.shared();

    /** Extracts from each document the values listed in its .paths file, using a single shell process. */
    private static final String READ_ALL = """
            . cli/holdfast
            for paths in "$1"/*.paths; do
              set --
              while IFS= read -r path; do set -- "$@" "$path"; done <"$paths"
              json values "$@" <"${paths%.paths}.json" >"${paths%.paths}.values"
            done""";

    @TempDir
    private Path folder;

    @Test
    void readerParsesEveryOpenApiExample() throws Exception {
        var examples = new ArrayList<JsonNode>();
        for (var operation : MAPPER.readTree(Path.of("docs", "openapi.json").toFile())
                .path("paths")
                .findValues("examples")) {
            operation.forEach(example -> examples.add(example.path("value")));
        }
        var expected = new ArrayList<List<String>>();
        for (var example : examples) {
            Map<String, String> leaves = new LinkedHashMap<>();
            collect("", example, leaves);
            if (!leaves.isEmpty()) {
                var name = "%04d".formatted(expected.size());
                Files.writeString(folder.resolve(name + ".json"), MAPPER.writeValueAsString(example));
                Files.write(folder.resolve(name + ".paths"), leaves.keySet());
                expected.add(List.copyOf(leaves.values()));
            }
        }

        run(READ_ALL, folder.toString());

        assertThat(expected).hasSizeGreaterThan(150);
        for (int i = 0; i < expected.size(); i++) {
            assertThat(Files.readAllLines(folder.resolve("%04d.values".formatted(i))))
                    .as(Files.readString(folder.resolve("%04d.json".formatted(i))))
                    .isEqualTo(expected.get(i));
        }
    }

    /** Collects the scalar values, with control characters replaced by spaces. */
    private static void collect(String path, JsonNode node, Map<String, String> leaves) {
        if (node.isObject()) {
            node.properties().stream()
                    .filter(member -> !member.getKey().contains("."))
                    .forEach(member -> collect(path + '.' + member.getKey(), member.getValue(), leaves));
        } else if (node.isArray()) {
            for (int i = 0; i < node.size(); i++) {
                collect(path + '.' + i, node.get(i), leaves);
            }
        } else if (!path.isEmpty()) {
            leaves.put(path.substring(1), node.isNull() ? "" : node.asString().replaceAll("\\p{Cntrl}", " "));
        }
    }

    @Test
    void stringsArePreservedExactly() throws Exception {
        assertThat(values("""
                {"quotes":"\\"a\\" \\\\ \\/ \\\\\\"", "unicode":"M\\u00fcller ü \\uD83D\\ude00 \\u20ac", "half":"\\ud83dx",
                 "lines":"a\\nb\\tc\\u001b[2J\\u009b", "brackets":"}],{[:", "empty":"", "last":"\\\\"}
                """, "quotes", "unicode", "half", "lines", "brackets", "empty", "last"))
                .containsExactly("\"a\" \\ / \\\"", "Müller ü 😀 €", "\ufffdx", "a b c [2J ", "}],{[:", "", "\\");
    }

    @Test
    void numbersKeepTheirPrecision() throws Exception {
        assertThat(values(
                        "{\"a\":9007199254740993,\"b\":[-1.50e+30,12345678901234567890],\"c\":true}",
                        "a",
                        "b.0",
                        "b.1",
                        "c"))
                .containsExactly("9007199254740993", "-1.50e+30", "12345678901234567890", "true");
    }

    @Test
    void pathIgnoresFieldsWithTheSameNameElsewhere() throws Exception {
        var nested = """
                {"x":{"token":"1","x":{"token":"2"}}, "list":[{"token":"3"},[{"token":"4"}]], "x.token":"5", "token":"6",
                 "held":[{"by":[{"who":"a"},{"who":"b"}]},{"by":[{"who":"c"}]}], "none":[], "null":null}""";

        assertThat(values(nested, "token", "x.token", "x.x.token", "list.0.token", "list.1.0.token"))
                .containsExactly("6", "1", "2", "3", "4");
        assertThat(values(nested, "held.0.by.*.who", "x.x", "list.1", "none", "none.*", "null", "nothing"))
                .containsExactly("a,b", "{\"token\":\"2\"}", "[{\"token\":\"4\"}]", "[]", "", "", "");
    }

    @Test
    void nonJsonInputHasNoValues() throws Exception {
        for (var text : List.of("", "<html lang=\"en\">detail</html>", "}}]]", "{\"detail", "\"detail\"")) {
            assertThat(values(text, "detail")).as(text).containsExactly("");
        }
    }

    private List<String> values(String json, String... paths) throws IOException, InterruptedException {
        Files.writeString(folder.resolve("one.json"), json);
        Files.write(folder.resolve("one.paths"), List.of(paths));
        run(READ_ALL, folder.toString());
        return Files.readAllLines(folder.resolve("one.values"));
    }

    private void run(String script, String argument) throws IOException, InterruptedException {
        var output = folder.resolve("output");
        var process = new ProcessBuilder("bash", "-c", script, "bash", argument)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(Files.readString(output, UTF_8)).isZero();
    }
}
