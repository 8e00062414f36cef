package io.holdfast.cache.web;

import io.holdfast.cache.CacheLimits;
import io.holdfast.core.NameSyntax;
import io.holdfast.web.HeaderText;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads and writes the tags of entries. Tags follow the same rules as names. In a header, they are separated by spaces
 * or commas, and a tag that contains one of these is quoted: {@code Cache-Tag: people "orders, open"}.
 */
final class EntryTags {

    /** Possessive, because backtracking over a long header could overflow the stack. */
    private static final Pattern IN_HEADER = Pattern.compile("\"((?:[^\"\\\\]|\\\\.)++)\"(?=[\\s,]|$)|([^\\s,]+)");

    private static final Pattern SEPARATOR = Pattern.compile("[\\s,]");

    private EntryTags() {}

    /** Reads a tag from JSON or a path. */
    static String read(String text) {
        if (text.length() > CacheLimits.TAG_LENGTH_MAX) {
            throw ProblemException.badRequest(
                    "a tag must have at most " + CacheLimits.TAG_LENGTH_MAX + " characters, not " + text.length());
        }
        return isWord(text) ? text : RequestInput.name(EntryTags::checked, text);
    }

    static List<String> read(List<String> texts) {
        return texts.stream().map(EntryTags::read).toList();
    }

    private static boolean isWord(String text) {
        return !text.isEmpty() && text.chars().allMatch(c -> c > 0x20 && c < 0x7f);
    }

    private static String checked(String text) {
        NameSyntax.check("a tag", text);
        return text;
    }

    /** @param value the value of the header, as the servlet container decoded it */
    static List<String> ofHeader(String value) {
        var tags = new LinkedHashSet<String>();
        var found = IN_HEADER.matcher(HeaderText.utf8(WriteOptions.CACHE_TAG, value));
        while (found.find()) {
            tags.add(read(
                    found.group(1) == null ? found.group(2) : found.group(1).replaceAll("\\\\(.)", "$1")));
        }
        return List.copyOf(tags);
    }

    /** Formats tags as {@link #ofHeader} reads them. The container writes each character as one byte. */
    static String inHeader(List<String> tags) {
        var value = tags.stream().map(EntryTags::quoted).collect(Collectors.joining(" "));
        return new String(value.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    private static String quoted(String tag) {
        boolean isPlain = !SEPARATOR.matcher(tag).find() && !tag.startsWith("\"");
        return isPlain ? tag : '"' + tag.replaceAll("[\"\\\\]", "\\\\$0") + '"';
    }
}
