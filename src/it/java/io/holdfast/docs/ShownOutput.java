package io.holdfast.docs;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares the actual output of commands with the documented output. Fields and values must match, except for values
 * that vary between runs, such as tokens, ids and times. Records the actual id for each documented id, for
 * substitution into later commands.
 */
final class ShownOutput {

    /** JSON fields whose values differ between clusters, or are prose that may be reworded. */
    private static final Pattern VARYING =
            Pattern.compile("(?i).*(session|token|ticket|receipt|version|birth|fence|millis|bytes"
                    + "|cluster|leader|node|home|group|term|index)s?|id|lag|position|detail|title");

    /** Text that differs between clusters: numbers, message ids, node roles, and the groups that a node leads. */
    private static final List<Pattern> VARYING_TEXT = List.of(
            Pattern.compile("(?<=:[0-9]{4,5} )(?:-|(?:coordination|data-\\d)(?: data-\\d)*)(?= |$)"),
            Pattern.compile("\\b(?:coordination|data-\\d)\\b"),
            Pattern.compile("\\b(?:leader|follower)\\b"),
            Pattern.compile("\\bdetail=\\w+"),
            Pattern.compile("(?<=^Fill-Lease: )[0-9a-z.]+"),
            Pattern.compile("(?<=\\b[0-9]-)[0-9a-f]+\\b"),
            Pattern.compile("\\b[0-9][0-9a-f.]*|\\bn[1-9]\\b"));

    private static final int LONG = 8;
    private static final String LEFT_OUT = "...";

    /** An ellipsis in JSON. The fields and leading array elements that are shown must still match. */
    private static final Pattern OMISSION = Pattern.compile(",\\s*\\.{3}|\\.{3},?");

    private final Map<String, String> real = new LinkedHashMap<>();

    /** Returns the command with the documented ids replaced by the actual ones. */
    String withRealIds(String command) {
        if (real.isEmpty()) {
            return command;
        }
        // Replace in a single pass, because an actual id may equal another documented id.
        var shown = real.keySet().stream()
                .sorted(Comparator.comparing(String::length).reversed())
                .map(Pattern::quote)
                .collect(joining("|"));
        return Pattern.compile("(?:" + shown + ")(?![0-9])")
                .matcher(command)
                .replaceAll(found -> Matcher.quoteReplacement(real.get(found.group())));
    }

    /** Returns the differences between the documented and the actual output. */
    List<String> differences(String shown, String printed) {
        var wrong = new ArrayList<String>();
        if (shown.isEmpty()) {
            return wrong;
        }
        var expected = json(OMISSION.matcher(shown).replaceAll(""));
        var actual = json(printed);
        if (expected != null && actual != null) {
            compare("", expected, actual, shown.contains(LEFT_OUT), wrong);
        } else if (shown.startsWith("HTTP/")) {
            // Pages show only the relevant headers.
            shown.lines()
                    .filter(line -> printed.lines().noneMatch(other -> isSameHeader(line, other)))
                    .forEach(line -> wrong.add(line + " is not in\n" + printed));
        } else if ((expected != null || !shown.contains(LEFT_OUT))
                && !stable(shown).equals(stable(printed))) {
            wrong.add("shown is\n" + shown + "\nbut printed\n" + printed);
        }
        learnWords(shown, printed);
        return wrong;
    }

    private void compare(String path, JsonNode shown, JsonNode printed, boolean partial, List<String> wrong) {
        if (shown.isObject() && printed.isObject()) {
            var names = new TreeSet<>(shown.propertyNames());
            if (!partial) {
                names.addAll(printed.propertyNames());
            }
            for (var name : names) {
                if (!shown.has(name) || !printed.has(name)) {
                    wrong.add(path + "." + name
                            + (shown.has(name) ? " is shown, but not printed" : " is printed, but not shown"));
                } else {
                    learn(name, shown.path(name), printed.path(name));
                    if (!VARYING.matcher(name).matches() || shown.path(name).isContainer()) {
                        compare(path + "." + name, shown.path(name), printed.path(name), partial, wrong);
                    }
                }
            }
        } else if (shown.isArray()
                && printed.isArray()
                && (partial ? shown.size() <= printed.size() : shown.size() == printed.size())) {
            for (int i = 0; i < shown.size(); i++) {
                compare(path + "[" + i + "]", shown.path(i), printed.path(i), partial, wrong);
            }
        } else if (!stable(shown.toString()).equals(stable(printed.toString()))) {
            wrong.add(path + " is shown as " + shown + ", but printed as " + printed);
        }
    }

    /** Maps a documented id to the actual one. Short ids are ambiguous, so they are mapped with their context. */
    private void learn(String name, JsonNode shown, JsonNode printed) {
        if (!shown.isString() || !printed.isString()) {
            return;
        }
        var was = shown.asString();
        var is = printed.asString();
        if (name.equals("last")) {
            real.put("since=" + was, "since=" + is);
        } else if (was.length() >= LONG && !was.contains(" ")) {
            real.put(was, is);
        } else {
            real.put("\"" + name + "\":\"" + was + "\"", "\"" + name + "\":\"" + is + "\"");
            real.put("/" + name + "s/" + was, "/" + name + "s/" + is);
        }
    }

    /** Maps documented header values to the actual ones, because a later command may send them. */
    private void learnWords(String shown, String printed) {
        var header = Pattern.compile("(?m)^([A-Z][A-Za-z-]+): ([^;\\s]+)");
        Map<String, String> printedHeaders = new LinkedHashMap<>();
        header.matcher(printed).results().forEach(found -> printedHeaders.put(found.group(1), found.group(2)));
        header.matcher(shown)
                .results()
                .filter(found -> printedHeaders.containsKey(found.group(1)))
                .forEach(found -> real.put(
                        found.group(1) + ": " + found.group(2),
                        found.group(1) + ": " + printedHeaders.get(found.group(1))));
    }

    private static boolean isSameHeader(String shown, String printed) {
        return shown.startsWith("HTTP/")
                ? printed.startsWith(shown)
                : stable(shown).equals(stable(printed));
    }

    private static String stable(String text) {
        var stable = text.replaceAll("\\s+", " ");
        for (var varying : VARYING_TEXT) {
            stable = varying.matcher(stable).replaceAll(Matcher.quoteReplacement("#"));
        }
        return stable.replaceAll("(?:# ?)+", "#").strip();
    }

    private static JsonNode json(String text) {
        try {
            return text.startsWith("{") ? JsonMapper.shared().readTree(text) : null;
        } catch (JacksonException notJson) {
            return null;
        }
    }
}
