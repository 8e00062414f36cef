package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the planted bugs of {@code tools/prove/find-bugs} still apply to the sources. */
class PlantedBugsTest {

    @Test
    void everyPatchApplies() throws IOException, InterruptedException {
        assumeTrue(Files.exists(Path.of(".git")), "this is no checkout");
        for (var bug : bugs()) {
            var git = new ProcessBuilder("git", "apply", "--check", "-C1", bug.resolve("bug.patch") + "")
                    .redirectErrorStream(true)
                    .start();
            var told = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(git.waitFor()).as(bug + ": " + told).isZero();
        }
    }

    private static List<Path> bugs() throws IOException {
        try (var folders = Files.list(Path.of("tools", "prove", "bugs"))) {
            var bugs = folders.sorted().toList();
            assertThat(bugs).hasSizeGreaterThanOrEqualTo(10);
            return bugs;
        }
    }
}
