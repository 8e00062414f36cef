package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ProblemCodesPageTest {

    private static final Pattern ROW = Pattern.compile("(?m)^\\| `(.+?)` \\| (\\d+) \\|");
    private static final Pattern DECLARATION = Pattern.compile("new ProblemType\\(\\s*\"([^\"]+)\",\\s*(\\w+)");

    /** Reported only for items of a batch, so it has no problem type. */
    private static final String BATCH_ITEM_CODE = "not-done 424";

    @Test
    void pageListsEachServerCodeOnceWithItsStatus() throws IOException {
        var declared = new ArrayList<>(List.of(BATCH_ITEM_CODE));
        for (var source : ProjectFiles.under("src/main/java")) {
            DECLARATION
                    .matcher(Files.readString(source))
                    .results()
                    .forEach(type -> declared.add(type.group(1) + " " + type.group(2)));
        }

        var documented = ROW.matcher(Files.readString(Path.of("docs/reference/problems.md")))
                .results()
                .flatMap(row ->
                        Pattern.compile("`, `").splitAsStream(row.group(1)).map(code -> code + " " + row.group(2)));

        assertThat(documented).containsExactlyInAnyOrderElementsOf(declared);
    }
}
