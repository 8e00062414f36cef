package io.holdfast.startup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Provides the launcher script with an {@link UnpackedJar} and a {@link ClassArchive}. It is a main class of its own,
 * because an older jar would take an unknown command for a setting, and start a node.
 *
 * <pre>
 * DIRECTORY JVM_OPTION... options   writes the arguments that start a node to DIRECTORY/options, one per line
 * DIRECTORY JVM_OPTION... archive   archives the classes that the nodes have loaded
 * </pre>
 */
final class LauncherCache {

    /** The user's own archive, or an agent that changes classes. */
    private static final Pattern CONFLICTING_OPTION = Pattern.compile("AOT|[Ss]hare|agent");

    private LauncherCache() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        var directory = Files.createDirectories(Path.of(arguments[0]));
        var jvmOptions = List.of(arguments).subList(1, arguments.length - 1);
        boolean isArchived = jvmOptions.stream().noneMatch(CONFLICTING_OPTION.asPredicate());
        try (var copy = UnpackedJar.open(Path.of(System.getProperty("java.class.path")), directory)) {
            var archive = new ClassArchive(copy, jvmOptions);
            if (arguments[arguments.length - 1].equals("options")) {
                var options = new ArrayList<>(isArchived ? List.of(archive.jvmOption()) : List.of());
                options.addAll(List.of("-jar", copy.jar().toString()));
                Files.write(directory.resolve("options"), options);
            } else if (isArchived) {
                archive.write(dump -> runJava(jvmOptions, dump));
            }
        }
    }

    private static void runJava(List<String> options, List<String> arguments) throws IOException, InterruptedException {
        var command = new ArrayList<>(List.of(DisposableWorkspace.JAVA));
        command.addAll(options);
        command.addAll(arguments);
        var process = new ProcessBuilder(command).inheritIO().start();
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> process.destroyForcibly().onExit().join()));
        if (process.waitFor() != 0) {
            throw new IOException("the JVM could not write the archive; its exit code is " + process.exitValue());
        }
    }
}
