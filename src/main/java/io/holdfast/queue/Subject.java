package io.holdfast.queue;

import io.holdfast.core.Bounds;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.NameSyntax;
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
    private final Map<String, long[]> positions = new TreeMap<>();

    private final int length;

    public Subject(String text) {
        var words = words(text);
        length = words.size();
        for (int i = 0; i < length; i++) {
            positions.computeIfAbsent(words.get(i), _ -> newBitSet())[i / Long.SIZE] |= 1L << i;
        }
    }

    /** Whether the subject matches the {@link #words} of a pattern. Takes one step per word of the pattern. */
    public boolean matches(List<String> pattern) {
        // Bit n is set if the pattern so far can match the first n words.
        var matched = newBitSet();
        matched[0] = 1;
        for (var word : pattern) {
            switch (word) {
                case ANY_WORDS -> fillFromLowestBit(matched);
                case ONE_WORD -> advance(matched, matched);
                default -> {
                    var places = positions.get(word);
                    if (places == null) {
                        return false;
                    }
                    advance(matched, places);
                }
            }
        }
        return (matched[length / Long.SIZE] >>> length & 1) != 0;
    }

    private long[] newBitSet() {
        return new long[length / Long.SIZE + 1];
    }

    private static void fillFromLowestBit(long[] bits) {
        for (int i = 0; i < bits.length; i++) {
            bits[i] = i > 0 && bits[i - 1] != 0 ? -1 : -Long.lowestOneBit(bits[i]);
        }
    }

    /** Keeps the bits that are in the mask, and shifts them up by one. */
    private static void advance(long[] bits, long[] mask) {
        long carry = 0;
        for (int i = 0; i < bits.length; i++) {
            long kept = bits[i] & mask[i];
            bits[i] = kept << 1 | carry;
            carry = kept >>> (Long.SIZE - 1);
        }
    }

    public static List<String> words(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split("\\.", -1));
    }

    /** The level required to read a subject. At level 6, it has the syntax of a pattern without wildcards. */
    static int featureLevel(String subject) {
        var words = words(subject);
        boolean isPlain = NameSyntax.isValid(subject)
                && words.size() <= WORDS_MAX
                && !words.contains("")
                && !hasWildcard(subject);
        return isPlain || subject.isEmpty() ? FeatureBound.TOPICS : FeatureBound.ISOLATION;
    }

    static void checkPattern(String pattern) {
        NameSyntax.check("a pattern", pattern);
        var words = words(pattern);
        Bounds.check("the number of words in a pattern", words.size(), 1, WORDS_MAX);
        for (var word : words) {
            if (word.isEmpty()) {
                throw new IllegalArgumentException(
                        "a pattern must be words separated by single dots, such as eu.de.paid, not \"" + pattern
                                + "\"");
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
