package io.holdfast.web.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletResponse;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

/** JSON that is processed without a tree has the content of Jackson's tree, and the same bytes where they are hashed. */
class StreamedJsonTest {

    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private static final List<String> SCALARS = List.of(
            "0",
            "-0",
            "-0.0",
            "1.50",
            "1e3",
            "1E-9",
            "9007199254740993",
            "1" + "0".repeat(30),
            "true",
            "false",
            "null");

    private static final List<String> CHARACTERS = List.of(
            "a",
            "Z",
            "/",
            "\\/",
            "\\\"",
            "\\\\",
            "\\n",
            "\\u0001",
            "\\u001f",
            "\u007f",
            "é",
            "€",
            "😀",
            "\\ud83d\\ude00");

    record Message(
            @JsonDeserialize(using = OpaqueJson.class) JsonNode body) {}

    /** Shows whether it was encoded before or after its text was replaced. */
    record Changing(AtomicReference<String> text) {}

    private final Random random = new Random(1);

    private String value(int depth) {
        var children = IntStream.range(0, random.nextInt(4));
        return switch (random.nextInt(depth == 0 ? 2 : 4)) {
            case 0 -> SCALARS.get(random.nextInt(SCALARS.size()));
            case 1 -> '"' + text() + '"';
            case 2 -> children.mapToObj(_ -> value(depth - 1)).collect(Collectors.joining(" ,\n", "[ ", "]"));
            default ->
                children.mapToObj(number -> '"' + text() + number + "\" : " + value(depth - 1))
                        .collect(Collectors.joining(",", "{", " }"));
        };
    }

    private String text() {
        return random.ints(random.nextInt(5), 0, CHARACTERS.size())
                .mapToObj(CHARACTERS::get)
                .collect(Collectors.joining());
    }

    @Test
    void canonicalFormEqualsTheSortedTree() {
        var sorted = MAPPER.writer().with(JsonNodeFeature.WRITE_PROPERTIES_SORTED);
        for (int i = 0; i < 2_000; i++) {
            var json = value(4).getBytes(UTF_8);
            try (var parser = MAPPER.createParser(json)) {
                parser.nextToken();

                assertThat(new String(CanonicalJson.of(parser), UTF_8))
                        .isEqualTo(new String(sorted.writeValueAsBytes(MAPPER.readTree(json)), UTF_8));
            }
        }
    }

    @Test
    void opaqueValueHasTheContentOfItsTree() {
        for (int i = 0; i < 2_000; i++) {
            var json = value(4).getBytes(UTF_8);

            var opaque = StoredJson.parse(MAPPER, ByteBuffer.wrap(json));

            assertThat(MAPPER.readTree(MAPPER.writeValueAsBytes(opaque)).toString())
                    .isEqualTo(MAPPER.readTree(json).toString());
        }
    }

    @Test
    void numbersKeepTheirNotation() {
        for (var scalar : SCALARS) {
            for (var json : List.of(scalar, "{\"a\":[" + scalar + "]}")) {
                var stored = StoredJson.parse(MAPPER, ByteBuffer.wrap(json.getBytes(UTF_8)));
                var sent = MAPPER.readValue("{\"body\":" + json + "}", Message.class);

                assertThat(MAPPER.writeValueAsString(stored)).isEqualTo(json);
                assertThat(MAPPER.writeValueAsString(sent.body())).isEqualTo(json);
            }
        }
    }

    @Test
    void responsesOfAnySizeHaveTheirLengthAndContent() throws Exception {
        for (int characters : new int[] {0, 10, 16_383, 16_384, 1_000_000}) {
            var json = ("[\"x" + "😀".repeat(characters) + "\"]").getBytes(UTF_8);
            var response = new MockHttpServletResponse();

            ResponseContent.json(MAPPER, StoredJson.parse(MAPPER, ByteBuffer.wrap(json)))
                    .writeTo(response);

            assertThat(response.getContentAsByteArray()).isEqualTo(json);
            assertThat(response.getContentLength()).isEqualTo(json.length);
        }
    }

    @Test
    void largeResponseIsBufferedOnlyWithinItsReservation() {
        var before = "a".repeat(100_000);
        var after = "b".repeat(100_000);
        var value = new Changing(new AtomicReference<>(before));
        var expected = MAPPER.writeValueAsBytes(value);

        var buffered = ResponseContent.json(MAPPER, value, expected.length);
        var measured = ResponseContent.json(MAPPER, value, expected.length - 1);
        value.text().set(after);

        assertThat(buffered.toBytes()).isEqualTo(expected);
        assertThat(measured.toBytes()).isEqualTo(MAPPER.writeValueAsBytes(value));
        assertThat(List.of(buffered.length(), measured.length())).containsOnly((long) expected.length);
    }
}
