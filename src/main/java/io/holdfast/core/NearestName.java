package io.holdfast.core;

import java.util.Collection;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Finds the valid name that a misspelt one most likely stands for. */
public final class NearestName {

    private static final int EDITS_MAX = 2;
    private static final int LETTERS_PER_EDIT = 3;

    private NearestName() {}

    /** The closest name within two edits, or one for a short word; null if none is. Case and punctuation do not count. */
    public static @Nullable String of(String given, Collection<String> valid) {
        var letters = letters(given);
        int editsMax = Math.min(EDITS_MAX, letters.length() / LETTERS_PER_EDIT);
        return valid.stream()
                .filter(name -> Math.abs(letters(name).length() - letters.length()) <= editsMax)
                .filter(name -> distance(letters, letters(name)) <= editsMax)
                .min(Comparator.comparingInt((String name) -> distance(letters, letters(name)))
                        .thenComparing(Comparator.naturalOrder()))
                .orElse(null);
    }

    /** The suggestion to append to an error message; empty if no name is close. */
    public static String suggestion(String given, Collection<String> valid) {
        var nearest = of(given, valid);
        return nearest == null ? "" : "; did you mean " + nearest + "?";
    }

    /** The letters and digits of a name, in lower case. */
    public static String letters(String name) {
        var letters = new StringBuilder();
        name.codePoints()
                .filter(Character::isLetterOrDigit)
                .map(Character::toLowerCase)
                .forEach(letters::appendCodePoint);
        return letters.toString();
    }

    /** The number of insertions, deletions, substitutions and transpositions that turn one word into the other. */
    private static int distance(String one, String other) {
        var edits = new int[one.length() + 1][other.length() + 1];
        for (int i = 0; i <= one.length(); i++) {
            for (int j = 0; j <= other.length(); j++) {
                if (i == 0 || j == 0) {
                    edits[i][j] = i + j;
                    continue;
                }
                int substituted = edits[i - 1][j - 1] + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                edits[i][j] = Math.min(substituted, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
                if (i > 1
                        && j > 1
                        && one.charAt(i - 1) == other.charAt(j - 2)
                        && one.charAt(i - 2) == other.charAt(j - 1)) {
                    edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
                }
            }
        }
        return edits[one.length()][other.length()];
    }
}
