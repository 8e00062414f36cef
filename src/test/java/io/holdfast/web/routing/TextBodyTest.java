package io.holdfast.web.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.web.ProblemException;
import io.holdfast.web.json.JsonInput;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextBodyTest {

    private static final String LINES = "{\"text\": \"Müller 😀\"}\r\n".repeat(1_000);

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void byteOrderMarkSelectsTheEncodingAndIsRemoved(String charset) {
        assertThat(JsonInput.text(("\ufeff" + LINES).getBytes(Charset.forName(charset))))
                .isEqualTo(LINES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "ö", "{\"text\": \"😀\"}"})
    void textWithoutAMarkIsUtf8(String text) {
        assertThat(JsonInput.text(text.getBytes(StandardCharsets.UTF_8))).isEqualTo(text);
    }

    /** Latin-1, a truncated character in UTF-8 and UTF-16, and an unpaired surrogate in each. */
    @ParameterizedTest
    @ValueSource(strings = {"4dfc6c", "61e282", "fffe610062", "eda0bd", "fffe3dd86100"})
    void malformedTextIsRefusedWithTheRemedy(String hex) {
        assertThatThrownBy(() -> JsonInput.text(HexFormat.of().parseHex(hex)))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining("save it as UTF-8");
    }
}
