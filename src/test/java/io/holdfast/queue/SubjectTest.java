package io.holdfast.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
        assertThatThrownBy(() -> Subject.check(longest + ".a")).hasMessageContaining("63");
    }
}
