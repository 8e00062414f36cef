package io.holdfast.cli;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Installation;
import io.holdfast.cli.core.Shell;
import io.holdfast.cli.core.Signals;
import io.holdfast.cli.local.Checkout;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The entry point. The system properties come from the script that starts the jar, and say what Java cannot find out. */
public final class Main {

    private static final String HIDDEN = "HOLDFAST_CALLER_";

    private Main() {}

    public static void main(String[] arguments) {
        for (var argument : arguments) {
            if (argument.indexOf('\ufffd') >= 0) { // the JVM has replaced bytes that it could not decode
                System.err.println("holdfast: an argument is not valid UTF-8; pass binary data on standard input");
                System.exit(CommandFailure.MISUSED);
            }
        }
        System.exit(new Program(shell(), installation()).run(List.of(arguments)));
    }

    private static Installation installation() {
        var checkout = System.getProperty("holdfast.checkout", "");
        return checkout.isEmpty()
                ? Installation.STANDALONE
                : new Checkout(Path.of(checkout).toAbsolutePath().normalize());
    }

    private static Shell shell() {
        var terminal = System.getProperty("holdfast.terminal");
        if (terminal == null) {
            terminal = System.console() == null ? "" : "input,output";
        }
        var environment = environment();
        return new Shell(
                program(environment.getOrDefault("PATH", "")),
                environment,
                Path.of("").toAbsolutePath(),
                new FileInputStream(FileDescriptor.in),
                new FileOutputStream(FileDescriptor.out),
                new FileOutputStream(FileDescriptor.err),
                terminal.contains("input"),
                terminal.contains("output"),
                Signals.OF_PROCESS);
    }

    /** Returns the caller's environment, with the variables that the script has hidden from the JVM. */
    private static Map<String, String> environment() {
        if (!System.getenv().containsKey(HIDDEN + "LC_ALL")) {
            return System.getenv(); // on Windows, its names ignore case
        }
        var environment = new HashMap<>(System.getenv());
        System.getenv().forEach((name, value) -> {
            if (name.startsWith(HIDDEN)) {
                environment.remove(name);
                environment.compute(name.substring(HIDDEN.length()), (_, _) -> value.isEmpty() ? null : value);
            }
        });
        return environment;
    }

    /** Returns the program's name if the shell has found it on the search path, and otherwise its path. */
    private static List<String> program(String searchPath) {
        var program = new File(System.getProperty("holdfast.program", "holdfast"));
        var directories = List.of(searchPath.split(File.pathSeparator));
        return List.of(
                program.isAbsolute() && directories.contains(program.getParent())
                        ? program.getName()
                        : program.getPath());
    }
}
