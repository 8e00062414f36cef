package io.holdfast.api;

import static java.util.stream.Collectors.toCollection;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The deliberate breaks of the latest release's APIs. The tests of the Python and TypeScript clients read the same
 * file.
 */
record Breaks(List<Entry> entries) {

    static final Path FILE = ReleasedVersion.FOLDER.resolve("breaks.txt");

    private static final String STEP = "step: ";
    private static final Pattern ENTRY = Pattern.compile("(request|openapi|java|python|typescript): \\S.*");

    /**
     * One difference from the release.
     *
     * @param line the name of the API and the difference, such as {@code openapi: acquireLock: answer field token}
     * @param step words of the upgrade step in the changelog
     */
    record Entry(String line, String step) {}

    static Breaks read() throws IOException {
        return parse(Files.readString(FILE));
    }

    static Breaks parse(String text) {
        var entries = new ArrayList<Entry>();
        var step = "";
        for (var line : text.lines().map(String::strip).toList()) {
            if (line.startsWith(STEP)) {
                step = line.substring(STEP.length());
            } else if (ENTRY.matcher(line).matches()) {
                entries.add(new Entry(line, step));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                throw new IllegalArgumentException(FILE + ": this line must match " + ENTRY + ": " + line);
            }
        }
        return new Breaks(entries);
    }

    /** Returns the lines of the entries that begin with this prefix. */
    Set<String> listed(String prefix) {
        return entries.stream()
                .map(Entry::line)
                .filter(line -> line.startsWith(prefix))
                .collect(toCollection(TreeSet::new));
    }

    /**
     * Compares the entries that begin with a prefix with the differences that a test has found.
     *
     * @param differences the differences, without the prefix
     * @return the lines to add and the lines to remove, as messages; empty if the list is correct
     */
    List<String> mismatches(String prefix, Collection<String> differences) {
        var found = differences.stream().map(prefix::concat).collect(toCollection(TreeSet::new));
        var unlisted = new TreeSet<>(found);
        var obsolete = listed(prefix);
        unlisted.removeAll(obsolete);
        obsolete.removeAll(found);
        var messages = new ArrayList<String>();
        if (!unlisted.isEmpty()) {
            messages.add("If these breaks are deliberate, add them below their upgrade step in %s:\n%s\n"
                    .formatted(FILE, String.join("\n", unlisted)));
        }
        if (!obsolete.isEmpty()) {
            messages.add("These entries match no difference; remove them from %s:\n%s\n"
                    .formatted(FILE, String.join("\n", obsolete)));
        }
        return messages;
    }

    /** Returns the entries whose step is not under "Before you upgrade" in the changelog's newest version. */
    List<Entry> withoutStepIn(String changelog) {
        var newest = section(changelog, "## .*");
        var steps = section(newest, "### Before you upgrade").replaceAll("\\s+", " ");
        return entries.stream()
                .filter(entry -> entry.step().isEmpty() || !steps.contains(entry.step()))
                .toList();
    }

    /** Returns the text between the first such heading and the next heading of its level. */
    private static String section(String text, String heading) {
        var parts = text.split("(?m)^" + heading + "$", 2);
        return parts.length < 2 ? "" : parts[1].split("(?m)^" + heading.split(" ", 2)[0] + " ", 2)[0];
    }
}
