package io.holdfast.queue;

import io.holdfast.core.Bounds;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.NameSyntax;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The routing key of a published message: any text, in which dots separate the words. */
public final class Subject {

    /** The attribute in which consumers receive the subject. */
    public static final String ATTRIBUTE = "subject";

    private static final String ONE_WORD = "*";
    private static final String ANY_WORDS = "#";
    private static final int WORDS_MAX = 63;

    /** The positions of each word, as a bit set. */
    private final Map<String, BigInteger> positions = new TreeMap<>();

    private final int length;

    public Subject(String text) {
        var words = words(text);
        length = words.size();
        for (int i = 0; i < length; i++) {
            positions.merge(words.get(i), BigInteger.ZERO.setBit(i), BigInteger::or);
        }
    }

    /** Whether the subject matches the {@link #words} of a pattern. Takes one step per word of the pattern. */
    public boolean matches(List<String> pattern) {
        // Bit n is set if the pattern so far can match the first n words.
        var matched = BigInteger.ONE;
        for (int i = 0; i < pattern.size() && matched.signum() != 0; i++) {
            matched = switch (pattern.get(i)) {
                case ANY_WORDS -> matched.or(matched.negate());
                case ONE_WORD -> matched.shiftLeft(1);
                default -> matched.and(positions.getOrDefault(pattern.get(i), BigInteger.ZERO)).shiftLeft(1);
            };
        }
        return matched.testBit(length);
    }

    public static List<String> words(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split("\\.", -1));
    }

    /** The level required to read a subject. At level 6, it has the syntax of a pattern without wildcards. */
    static int featureLevel(String subject) {
        var words = words(subject);
        boolean isPlain =
                NameSyntax.isValid(subject) && words.size() <= WORDS_MAX && !words.contains("") && !hasWildcard(subject);
        return isPlain || subject.isEmpty() ? FeatureBound.TOPICS : FeatureBound.ISOLATION;
    }

    static void checkPattern(String pattern) {
        NameSyntax.check("a pattern", pattern);
        var words = words(pattern);
        Bounds.check("the number of words in a pattern", words.size(), 1, WORDS_MAX);
        for (var word : words) {
            if (word.isEmpty()) {
                throw new IllegalArgumentException(
                        "a pattern must be words separated by single dots, such as eu.de.paid, not \"" + pattern + "\"");
            }
            if (word.length() > 1 && hasWildcard(word)) {
                throw new IllegalArgumentException(
                        "* and # must be whole words of a pattern, as in eu.*.paid, not \"" + word + "\"");
            }
        }
    }

    private static boolean hasWildcard(String text) {
        return text.contains(ONE_WORD) || text.contains(ANY_WORDS);
    }
}
