package io.holdfast.harness;

import io.holdfast.fixture.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** A node that runs the packaged jar in a process of its own. */
record ProcessRun(Process process) implements NodeRun {

    /**
     * The directory of the log becomes the working directory.
     *
     * @param wrapper a command that executes the JVM in its own process; empty for none
     */
    static ProcessRun start(
            List<String> wrapper, PackagedJar jar, List<String> arguments, Map<String, String> environment, Path log)
            throws IOException {
        var command = new ArrayList<>(wrapper);
        command.addAll(StartupPriority.javaCommand());
        command.addAll(jar.jvmOptions());
        command.addAll(List.of("-jar", jar.path().toString()));
        command.addAll(arguments);
        var builder = new ProcessBuilder(command);
        builder.environment().putAll(environment);
        return new ProcessRun(builder.directory(log.getParent().toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start());
    }

    void signal(String name) {
        new Tool("sh").run("-c", "kill -" + name + " " + pid());
    }

    @Override
    public void terminate() {
        process.destroy();
    }

    @Override
    public void kill() {
        process.destroyForcibly();
    }

    @Override
    public boolean awaitExit(Duration limit) throws InterruptedException {
        return process.waitFor(limit);
    }

    @Override
    public OptionalInt exitCode() {
        return process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
    }

    @Override
    public long pid() {
        return process.pid();
    }
}
