package io.holdfast.cli.core;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The surroundings of the program. Commands use these instead of {@link System}, so that tests can run them in process.
 *
 * @param program the words with which the user starts this program
 * @param directory the directory against which file names are resolved
 */
public record Shell(
        List<String> program,
        Map<String, String> environment,
        Path directory,
        InputStream in,
        OutputStream out,
        OutputStream err,
        boolean isInputTerminal,
        boolean isOutputTerminal,
        Signals signals) {

    /** Returns the value of an environment variable, or an empty string. */
    public String variable(String name) {
        return environment.getOrDefault(name, "");
    }

    public Shell withEnvironment(Map<String, String> variables) {
        return new Shell(program, variables, directory, in, out, err, isInputTerminal, isOutputTerminal, signals);
    }

    public Path path(String file) {
        return directory.resolve(file);
    }

    /** Opens a file that the user has named, or standard input for {@code -}. */
    public InputStream open(String file) throws IOException {
        return file.equals("-") ? in : Files.newInputStream(readable(file));
    }

    /** Returns the path of a file that the user has named, or fails if it cannot be read. */
    public Path readable(String file) {
        var path = path(file);
        if (!Files.isReadable(path) || Files.isDirectory(path)) {
            throw CommandFailure.failed("cannot read the file " + file);
        }
        return path;
    }

    /** Prepares a process with this directory and environment. */
    public ProcessBuilder process(List<String> command) {
        var builder = new ProcessBuilder(command).directory(directory.toFile());
        var inherited = builder.environment();
        inherited.keySet().retainAll(environment.keySet());
        environment.forEach((name, value) -> {
            if (!value.equals(inherited.get(name))) { // an untouched variable keeps its bytes, even if they are no text
                inherited.put(name, value);
            }
        });
        return builder;
    }

    public static boolean isWindows() {
        return System.getProperty("os.name").startsWith("Windows");
    }
}
