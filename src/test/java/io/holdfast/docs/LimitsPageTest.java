package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Limit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LimitsPageTest {

    private static final Path PAGE = Path.of("docs/reference/limits.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z-]+)` \\|[^|]+\\| ([a-z]+)[^|]*\\| (.+) \\|$");

    @Test
    void pageListsEachDeclaredLimit() throws IOException {
        var documented = ROW.matcher(Files.readString(PAGE))
                .results()
                // REJECTS also covers work that is held up.
                .map(row -> List.of(row.group(1), row.group(2).replace("delays", "rejects"), row.group(3)));

        assertThat(documented)
                .containsExactlyInAnyOrderElementsOf(Stream.of(Limit.values())
                        .map(limit -> List.of(word(limit), word(limit.whenFull()), limit.reclaimedBy()))
                        .toList());
    }

    @Test
    void pageNamesEachProblemThatReportsALimit() throws IOException {
        var page = Files.readString(PAGE);

        assertThat(CapacityCodes.all()).isNotEmpty().allMatch(code -> page.contains("`" + code + "`"));
    }

    @Test
    void eachDeclaredLimitHasAnOwner() throws IOException {
        var reference = Pattern.compile("\\bLimit\\.([A-Z_]+)");
        var reported = new HashSet<String>();
        for (var file : ProjectFiles.under("src/main/java")) {
            reference.matcher(Files.readString(file)).results().forEach(limit -> reported.add(limit.group(1)));
        }

        assertThat(Limit.values()).allMatch(limit -> reported.contains(limit.name()));
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
