package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShellExampleTest {

    @TempDir
    private Path directory;

    @Test
    void commandsAreFoundInNumberedSteps() throws IOException {
        var page = Files.writeString(directory.resolve("page.md"), """
                1. Check the cluster:

                   ```
                   $ ./holdfast status
                   n1 leads

                   ```
                """);

        assertThat(ShellExample.of(page)).containsExactly(new ShellExample(page, 4, "./holdfast status", "n1 leads"));
    }

    @Test
    void scriptIsOneExample() throws IOException {
        var script = "#!/usr/bin/env bash\nname=a\n\n./holdfast who $name";
        var page = Files.writeString(directory.resolve("page.md"), "```bash\n" + script + "\n```\n");

        assertThat(ShellExample.of(page)).containsExactly(new ShellExample(page, 2, script, ""));
    }

    @Test
    void commandsAreFoundWithTheirOutput() throws IOException {
        var page = Files.writeString(directory.resolve("page.md"), """
                # A page

                ```
                $ ./holdfast status
                n1 leads
                all is well
                $ curl -s localhost:8081/x

                $ echo after a blank line
                ```

                ```
                curl -s localhost:8081/a \\
                  -H 'A: b'        # a comment
                # only a comment
                A=b ./holdfast up
                ```

                ```java
                ./holdfast not();
                ```

                ```
                curl ──► a drawing
                ```

                    ./holdfast bench --floor
                """);

        assertThat(ShellExample.of(page))
                .extracting(ShellExample::line, ShellExample::command, ShellExample::output)
                .containsExactly(
                        tuple(4, "./holdfast status", "n1 leads\nall is well"),
                        tuple(7, "curl -s localhost:8081/x", ""),
                        tuple(9, "echo after a blank line", ""),
                        tuple(13, "curl -s localhost:8081/a \\\n  -H 'A: b'        # a comment", ""),
                        tuple(16, "A=b ./holdfast up", ""),
                        tuple(27, "./holdfast bench --floor", ""));
    }
}
