package io.holdfast.docs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Finds the problem codes that report a limit. {@link ProblemCodesPageTest} ensures that the manual has them all. */
public final class CapacityCodes {

    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(.+?)` \\| (?:429|507) \\|");

    private CapacityCodes() {}

    public static List<String> all() throws IOException {
        return ROW.matcher(Files.readString(Path.of("docs/reference/problems.md")))
                .results()
                .flatMap(row -> Pattern.compile("`, `").splitAsStream(row.group(1)))
                .toList();
    }
}
