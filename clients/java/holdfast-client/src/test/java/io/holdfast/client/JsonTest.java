package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {

    @Test
    void everyApiExampleSurvivesARoundTrip() throws IOException {
        var examples = new ArrayList<>();
        collect(
                Json.read(Files.readString(Path.of(System.getProperty("holdfast.root"), "docs", "openapi.json"))),
                examples);
        assertTrue(examples.size() > 300, "examples found: " + examples.size());
        for (var example : examples) {
            var written = Json.write(example);
            assertEquals(example, Json.read(written));
            assertEquals(written, Json.write(Json.read(written)));
        }
    }

    private static void collect(Object value, List<Object> examples) {
        if (value instanceof Map<?, ?> members) {
            members.forEach((name, member) -> {
                if (name.equals("example") || name.equals("examples")) {
                    examples.add(member);
                }
                collect(member, examples);
            });
        } else if (value instanceof List<?> items) {
            items.forEach(item -> collect(item, examples));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "null",
                "true",
                "[]",
                "{}",
                "[1,-2,[3,{}]]",
                "{\"b\":1,\"a\":null}",
                "9223372036854775807",
                "9223372036854775808",
                "1.50",
                "\"\\\\ \\\" \\n \\r \\t \\u0001 / ü 🔒\""
            })
    void writingAParsedValueRestoresTheText(String text) {
        assertEquals(text, Json.write(Json.read(text)));
    }

    @Test
    void numbersKeepTheirPrecision() {
        assertEquals(5L, Json.read(" 5 "));
        assertEquals(Long.MIN_VALUE, Json.read("-9223372036854775808"));
        assertEquals(new BigInteger("-9223372036854775809"), Json.read("-9223372036854775809"));
        assertEquals(new BigDecimal("0.1000"), Json.read("0.1000"));
        assertEquals(new BigDecimal("1E+3"), Json.read("1e3"));
    }

    @Test
    void escapesAreDecoded() {
        assertEquals("\"\\/\b\f\n\r\tü\ud83d\udd12", Json.read("\"\\\"\\\\\\/\\b\\f\\n\\r\\t\\u00fc\\ud83d\\uDD12\""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "``|unexpected end of input",
                "{\"a\":1|a comma or } is missing",
                "[1 2]|a comma or ] is missing",
                "[1,]|unexpected character ']'",
                "{\"a\" 1}|a colon is missing after \"a\"",
                "{\"a\":1,\"a\":2}|\"a\" occurs twice",
                "{a:1}|name of a member is missing",
                "01|leading zeros",
                "1.|a digit is missing",
                "-|a digit is missing",
                "nul|did you mean null?",
                "\"\\x\"|invalid escape \\x",
                "\"\\u12g4\"|four hexadecimal digits",
                "1 2|text after the value",
                "1e99999999999|exponent"
            })
    void syntaxErrorNamesItsCause(String text, String why) {
        var problem = assertThrows(IllegalArgumentException.class, () -> Json.read(text));
        assertTrue(problem.getMessage().contains(why), problem.getMessage());
    }

    @Test
    void excessiveNestingIsRejected() {
        assertThrows(IllegalArgumentException.class, () -> Json.read("[".repeat(100_000)));
    }

    @Test
    void onlyJsonCompatibleValuesAreWritten() {
        assertEquals("[\"X\",\"a\",1.5,[true]]", Json.write(Arrays.asList(LockMode.X, 'a', 1.5, new Object[] {true})));
        assertThrows(IllegalArgumentException.class, () -> Json.write(Double.NaN));
        assertThrows(IllegalArgumentException.class, () -> Json.write(Map.of(1, 2)));
        assertThrows(IllegalArgumentException.class, () -> Json.write(new Object()));
    }
}
