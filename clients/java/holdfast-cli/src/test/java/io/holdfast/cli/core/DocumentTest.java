package io.holdfast.cli.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class DocumentTest {

    @Test
    void textIsOneLineWithoutControlCharacters() {
        var json = "{\"a\":\"M\\u00fcller \\\"x\\\"\\nb\\tc\\u001b[2J\\u009b\\u202e\"}";

        assertThat(values(json, "a")).containsExactly("Müller \"x\" b c [2J  ");
    }

    @Test
    void numbersKeepTheirPrecision() {
        assertThat(values("{\"a\":9007199254740993,\"b\":[10.10,12345678901234567890]}", "a", "b.0", "b.1"))
                .containsExactly("9007199254740993", "10.10", "12345678901234567890");
    }

    @Test
    void pathIgnoresFieldsWithTheSameNameElsewhere() {
        var nested = """
                {"x":{"token":"1","x":{"token":"2"}}, "list":[{"token":"3"},[{"token":"4"}]], "x.token":"5", "token":"6",
                 "held":[{"by":[{"who":"a"},{"who":"b"}]},{"by":[{"who":"c"}]}], "none":[], "null":null}""";

        assertThat(values(nested, "token", "x.token", "x.x.token", "list.0.token", "list.1.0.token"))
                .containsExactly("6", "1", "2", "3", "4");
        assertThat(values(nested, "held.0.by.*.who", "x.x", "list.1", "none", "none.*", "null", "nothing"))
                .containsExactly("a,b", "{\"token\":\"2\"}", "[{\"token\":\"4\"}]", "[]", "", "", "");
    }

    @Test
    void inputThatIsNotJsonHasNoValues() {
        for (var text : List.of("", "<html lang=\"en\">detail</html>", "}}]]", "{\"detail", "\"detail\"")) {
            assertThat(values(text, "detail")).as(text).containsExactly("");
        }
    }

    private static List<String> values(String json, String... paths) {
        return Document.parse(json.getBytes(UTF_8)).texts(paths);
    }
}
