package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EventTypesPageTest {

    private static final Pattern SECTION = Pattern.compile("(?s)\n## Types\n.*?\n#");
    private static final Pattern ROW = Pattern.compile("(?m)^\\|.*");
    private static final Pattern DECLARATION = Pattern.compile("List<String> types\\(\\) \\{[^}]+}");
    private static final Pattern QUOTED = Pattern.compile("[`\"]([a-z.-]+)[`\"]");

    @Test
    void pageListsEachEventTypeOnce() throws IOException {
        var declared = new ArrayList<String>();
        for (var source : ProjectFiles.under("src/main/java")) {
            find(DECLARATION, Files.readString(source))
                    .flatMap(method -> find(QUOTED, method))
                    .forEach(declared::add);
        }

        var documented = find(SECTION, Files.readString(Path.of("docs/reference/event.md")))
                .flatMap(section -> find(ROW, section))
                .flatMap(row -> find(QUOTED, row));

        assertThat(documented).isNotEmpty().containsExactlyInAnyOrderElementsOf(declared);
    }

    /** Returns the last group of each match, or the whole match if the pattern has no group. */
    private static Stream<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(match.groupCount()));
    }
}
