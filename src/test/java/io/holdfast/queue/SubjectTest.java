package io.holdfast.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubjectTest {

    private static boolean matches(String pattern, String subject) {
        return new Subject(subject).matches(Subject.words(pattern));
    }

    @ParameterizedTest
    @CsvSource({
        "a.#, a, true",
        "a.#, a.b.c, true",
        "a.#, ab, false",
        "'#', '', true",
        "*, '', false",
        "a.*, a, false",
        "a.*, a.b.c, false",
        "'#.a.b', a.a.b, true",
        "'#.*.*', a, false",
        "a.#.b, a.b, true",
        "a, A, false"
    })
    void wildcardsMatchWholeWords(String pattern, String subject, boolean expected) {
        assertThat(matches(pattern, subject)).isEqualTo(expected);
    }

    @Test
    @Timeout(60)
    void repeatedWildcardsNeedNoBacktracking() {
        var longest = "a.".repeat(62) + "a";

        assertThat(matches("#.a.".repeat(31) + "b", longest)).isFalse();
        assertThat(matches("#.a.".repeat(31) + "*", longest)).isTrue();
        assertThat(matches(longest, longest)).isTrue();
        assertThatThrownBy(() -> Subject.checkPattern(longest + ".a")).hasMessageContaining("63");
    }

    @Test
    void subjectMayHaveAnyNumberOfWords() {
        for (int words = 1; words < 200; words++) {
            var subject = "a.".repeat(words) + "b.c.d";

            assertThat(List.of("#", "a.#.b.*.d", "#.b.#.d.#")).allMatch(pattern -> matches(pattern, subject));
            assertThat(List.of("*", "#.b.d", "#.d.*", "#.c.#.b.#")).noneMatch(pattern -> matches(pattern, subject));
        }
    }

    @Test
    void valuesThatLevel6RejectsRequireLevel7() {
        assertThat(List.of("", "eu.de.paid")).map(Subject::featureLevel).containsOnly(6);
        assertThat(List.of("a.", "a*", "a\n", "a".repeat(256), "a.".repeat(63) + "a"))
                .map(Subject::featureLevel)
                .containsOnly(7);
        assertThat(List.of(0, 1, 16, 17))
                .map(count -> subscription(count, "a").featureLevel())
                .containsExactly(7, 6, 6, 7);
    }

    @Test
    void patternsAndTheirWordsAreLimited() {
        var longest = "a.".repeat(62) + "a";

        assertThat(subscription(16, longest).match()).hasSize(16);
        assertThatThrownBy(() -> subscription(17, longest)).hasMessageContaining("number of words");
        assertThatThrownBy(() -> subscription(129, "a")).hasMessageContaining("number of patterns");
    }

    private static Subscription subscription(int count, String pattern) {
        return new Subscription(new TopicName("t"), Collections.nCopies(count, pattern), Subscription.WhenFull.SKIP);
    }
}
