package io.holdfast.web;

import io.holdfast.core.Text;
import java.text.Normalizer;
import org.jspecify.annotations.Nullable;

/**
 * Validates and normalizes the names of resources: any text of visible, distinguishable characters. Unicode encodes the same
 * text in several ways, such as an umlaut in one character or two, so all names are converted to normal form C here.
 */
public final class NameText {

    private static final int NO_BREAK_SPACE = 0xa0;
    private static final int IDEOGRAPHIC_SPACE = 0x3000;
    /** Allowed between letters that need them, and between the parts of one emoji. */
    private static final int ZERO_WIDTH_NON_JOINER = 0x200c;

    private static final int ZERO_WIDTH_JOINER = 0x200d;
    /** The replacement character, which decoders put in place of invalid bytes. */
    private static final int REPLACEMENT = 0xfffd;

    private NameText() {}

    /** Normalizes the text to NFC. ASCII text is returned unchanged. */
    public static String normal(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return Normalizer.normalize(text, Normalizer.Form.NFC);
            }
        }
        return text;
    }

    /** The problem for an unknown path, with a hint if an unencoded slash in a name may be the cause. */
    public static Problem notFound(String path) {
        if (path.endsWith("/") && path.length() > 1) {
            return Problem.of(
                    ProblemType.NOT_FOUND,
                    "no operation has this path; leave out the slash at its end, or write it %2F if it belongs to a name");
        }
        var segments = path.startsWith(Api.V1 + '/')
                ? path.substring(Api.V1.length() + 1).split("/")
                : new String[0];
        return segments.length < 3
                ? StatusProblems.of(404)
                : Problem.of(
                        ProblemType.NOT_FOUND,
                        "no operation has this path; a slash in a name or key is written %2F; "
                                + StatusProblems.SEE_REFERENCE);
    }

    /** Returns why a normalized, non-empty prefix of names is invalid; null if it is valid. */
    static @Nullable String prefixFlaw(String prefix) {
        return isSpace(prefix.codePointAt(0))
                ? "must not begin with white space; write an inner space as %20"
                : flawedCharacter(prefix);
    }

    /** Returns why a normalized, non-empty name is invalid; null if it is valid. */
    public static @Nullable String flaw(String name) {
        if (isSpace(name.codePointAt(0)) || isSpace(name.codePointBefore(name.length()))) {
            return "must not begin or end with white space; remove it";
        }
        if (hasDotSegment(name)) {
            return "must not contain . or .. between slashes, because clients and proxies remove them from paths";
        }
        return flawedCharacter(name);
    }

    private static boolean isSpace(int character) {
        return Character.isWhitespace(character) || Character.isSpaceChar(character);
    }

    private static boolean hasDotSegment(String name) {
        if (name.indexOf('/') < 0 && name.indexOf('\\') < 0) {
            return false;
        }
        for (var segment : name.split("[/\\\\]")) {
            if (segment.equals(".") || segment.equals("..")) {
                return true;
            }
        }
        return false;
    }

    /**
     * Rejects invisible characters, because two different names would look the same, and code points that Unicode has not
     * assigned yet, because their normal form may change when they are.
     */
    private static @Nullable String flawedCharacter(String name) {
        for (int i = 0; i < name.length(); ) {
            int character = name.codePointAt(i);
            int next = i + Character.charCount(character);
            if (character == REPLACEMENT) {
                return "has U+FFFD, which stands for bytes that are not UTF-8; encode the text again, such as ü as %C3%BC";
            }
            if (character >= 0x80 && !isVisible(character) && !isJoiner(name, i, next)) {
                return "has " + Text.codeOf(character) + ", which is invisible or not assigned in Unicode;"
                        + " remove it, or use a plain space";
            }
            i = next;
        }
        return null;
    }

    private static boolean isVisible(int character) {
        return switch (Character.getType(character)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.SURROGATE,
                    Character.UNASSIGNED,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR -> false;
            case Character.SPACE_SEPARATOR -> character == IDEOGRAPHIC_SPACE;
            default -> true;
        };
    }

    /** Whether this is a zero-width joiner or non-joiner between two characters that can have one. */
    private static boolean isJoiner(String name, int at, int next) {
        char character = name.charAt(at);
        return (character == ZERO_WIDTH_JOINER || character == ZERO_WIDTH_NON_JOINER)
                && at > 0
                && next < name.length()
                && name.charAt(at - 1) > NO_BREAK_SPACE
                && name.charAt(next) > NO_BREAK_SPACE;
    }
}
