package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.holdfast.web.ProblemException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class EntryTagsTest {

    @Test
    void tagsAreSeparatedBySpacesOrCommas() {
        assertThat(EntryTags.ofHeader("people,vip  orders/42, , a\"b \"x people"))
                .containsExactly("people", "vip", "orders/42", "a\"b", "\"x");
    }

    @Test
    void tagsRoundTripThroughTheHeader() {
        var tags = List.of(
                "people", "a b", "orders, open", "\"q\" \\", "\"", "M\u00fcller", "\u6ce8\u6587", "100%", "a;b");

        assertThat(EntryTags.ofHeader(EntryTags.inHeader(tags))).isEqualTo(tags);
        assertThat(EntryTags.inHeader(List.of("people", "vip"))).isEqualTo("people vip");
        assertThat(EntryTags.inHeader(tags).getBytes(StandardCharsets.ISO_8859_1))
                .asString(StandardCharsets.UTF_8)
                .contains("M\u00fcller");
    }

    /** The longest possible header, quoted and escaped throughout. */
    @Test
    void aTagThatIsFarTooLongIsRefused() {
        for (var header : List.of('"' + "t".repeat(8_000) + '"', '"' + "\\\"".repeat(4_000) + '"')) {
            assertThatExceptionOfType(ProblemException.class)
                    .isThrownBy(() -> EntryTags.ofHeader(header))
                    .withMessageContaining("a tag must have at most 128 characters");
        }
    }

    @Test
    void tagsFollowNameSyntaxButLegacyTagsStayValid() {
        assertThat(EntryTags.read("Mu\u0308ller")).isEqualTo("M\u00fcller");
        assertThat(EntryTags.read("..")).isEqualTo("..");
        for (var tag : List.of("", " a", "a\nb", "a\u200bb", "t".repeat(129))) {
            assertThatExceptionOfType(ProblemException.class).as(tag).isThrownBy(() -> EntryTags.read(tag));
        }
    }
}
