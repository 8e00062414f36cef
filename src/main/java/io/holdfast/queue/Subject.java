package io.holdfast.queue;

import io.holdfast.core.Bounds;
import io.holdfast.core.NameSyntax;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The routing key of a published message: words separated by dots, or the empty text. */
public final class Subject {

    /** The attribute in which consumers receive the subject. */
    public static final String ATTRIBUTE = "subject";

    private static final String ONE_WORD = "*";
    private static final String ANY_WORDS = "#";
    private static final int WORDS_MAX = Long.SIZE - 1;

    /** The positions of each word, as a bit set. */
    private final Map<String, Long> positions = new TreeMap<>();

    private final int length;

    public Subject(String text) {
        var words = words(text);
        length = words.size();
        for (int i = 0; i < length; i++) {
            positions.merge(words.get(i), 1L << i, Long::sum);
        }
    }

    /** Whether the subject matches the {@link #words} of a pattern. Takes one step per word of the pattern. */
    public boolean matches(List<String> pattern) {
        // Bit n is set if the pattern so far can match the first n words.
        long matched = 1;
        for (int i = 0; i < pattern.size() && matched != 0; i++) {
            matched = switch (pattern.get(i)) {
                case ANY_WORDS -> -Long.lowestOneBit(matched);
                case ONE_WORD -> matched << 1;
                default -> (matched & positions.getOrDefault(pattern.get(i), 0L)) << 1;
            };
        }
        return (matched >>> length & 1) != 0;
    }

    public static List<String> words(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split("\\.", -1));
    }

    static void check(String subject) {
        if (!subject.isEmpty()) {
            checkWords("a subject", subject);
        }
        if (hasWildcard(subject)) {
            throw new IllegalArgumentException(
                    "a subject must not contain * or #; use wildcards in \"match\" of a subscription");
        }
    }

    static void checkPattern(String pattern) {
        checkWords("a pattern", pattern);
        for (var word : words(pattern)) {
            if (word.length() > 1 && hasWildcard(word)) {
                throw new IllegalArgumentException(
                        "* and # must be whole words of a pattern, as in eu.*.paid, not \"" + word + "\"");
            }
        }
    }

    private static void checkWords(String what, String text) {
        NameSyntax.check(what, text);
        var words = words(text);
        Bounds.check("the number of words in " + what, words.size(), 1, WORDS_MAX);
        if (words.contains("")) {
            throw new IllegalArgumentException(
                    what + " must be words separated by single dots, such as eu.de.paid, not \"" + text + "\"");
        }
    }

    private static boolean hasWildcard(String text) {
        return text.contains(ONE_WORD) || text.contains(ANY_WORDS);
    }
}
