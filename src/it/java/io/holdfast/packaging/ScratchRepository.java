package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** A temporary Git repository with copies of project files, independent of the user's Git settings. */
final class ScratchRepository {

    /** The exit code and the combined output of a script. */
    record Outcome(int exitCode, String output) {}

    private final Path home;

    /** Commits the files that match these shell patterns to a repository in a subdirectory of {@code home}. */
    ScratchRepository(Path home, String patterns) throws IOException, InterruptedException {
        this.home = home;
        Files.createDirectory(home.resolve("repository"));
        Files.writeString(home.resolve(".gitconfig"), "[user]\nname = test\nemail = test@localhost\n");
        output("(cd \"$PROJECT\" && tar -cf - " + patterns
                + ") | tar -xf -; git init -q; git add .; git commit -qm files");
    }

    /** Runs a script in the repository; programs in {@code ~/bin} take precedence. */
    Outcome run(String script) throws IOException, InterruptedException {
        var output = home.resolve("output");
        var builder = new ProcessBuilder("bash", "-eo", "pipefail", "-c", script)
                .directory(home.resolve("repository").toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        var environment = builder.environment();
        environment.clear();
        environment.put("HOME", home.toString());
        environment.put("PATH", home.resolve("bin") + ":" + System.getenv("PATH"));
        environment.put("PROJECT", Path.of("").toAbsolutePath().toString());
        environment.put("GIT_CONFIG_NOSYSTEM", "1");
        var process = builder.start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES))
                    .as("%s ends", script)
                    .isTrue();
            return new Outcome(process.exitValue(), Files.readString(output).strip());
        } finally {
            process.destroy();
        }
    }

    /** Runs a script that must succeed. */
    String output(String script) throws IOException, InterruptedException {
        var outcome = run(script);
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        return outcome.output();
    }
}
