package io.holdfast.startup;

import io.holdfast.core.FeatureBound;
import io.holdfast.runtime.BuildCommit;
import java.io.PrintStream;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/** Handles the commands of the jar, which start no node in this JVM, and usage errors. */
public final class JarCommands {

    static final int USAGE_ERROR = 2;

    /** A property, or one of Spring Boot's two switches. */
    private static final Pattern SETTING = Pattern.compile("--(debug|trace|[^=.]+[=.].*)", Pattern.DOTALL);

    private static final String HELP = """
            Usage: java -jar holdfast.jar [--PROPERTY=VALUE ...]
                   java -jar holdfast.jar disposable [--PROPERTY=VALUE ...]
                   java -jar holdfast.jar backup save --from-disk DIR... FILE [--drop-from GROUP:INDEX]
                   java -jar holdfast.jar --help | --version [--verbose]

            Starts a Holdfast node. By default it is a cluster of its own, on loopback, without authentication.
            "disposable" starts a node for tests, on free ports and in a temporary directory. It prints the node's URL
            when it is ready, and ends with its parent process.
            "backup save" instead writes a backup from the data directories of stopped nodes.
            "--drop-from" omits a log entry that stops the nodes, and all later entries of its group.

            Common properties, with their defaults:
              --server.address=127.0.0.1               HTTP address
              --server.port=8080                       HTTP port
              --holdfast.node.id=n1                    permanent name of this node
              --holdfast.node.data-dir=data/ID         data directory
              --holdfast.node.peer-port=7080           port for other nodes
              --holdfast.cluster.members=              all nodes, as ID/PEER_HOST:PEER_PORT/CLIENT_URL,...
              --holdfast.cluster.join=                 PEER_HOST:PEER_PORT of a cluster to join
              --holdfast.security.authentication=off   "required" to require keys or tokens

            Properties are also read from the environment (HOLDFAST_NODE_ID) and from application.yaml in the working
            directory; docs/reference/configuration.md lists them all. A node serves its console at /console/.
            """;

    private JarCommands() {}

    /** Returns the exit code; empty if a node is to be started. */
    public static OptionalInt run(List<String> arguments, PrintStream out, PrintStream err) {
        var command = arguments.isEmpty() ? "" : arguments.getFirst();
        if (command.equals("help") || arguments.contains("--help") || arguments.contains("-h")) {
            out.print(HELP);
            return OptionalInt.of(0);
        }
        if (command.equals("version") || arguments.contains("--version")) {
            // Scripts parse the short form.
            boolean verbose = arguments.contains("--verbose") || isOnTerminal();
            out.println("holdfast " + version() + (verbose ? buildDetails() : ""));
            return OptionalInt.of(0);
        }
        if (command.equals(DiskBackupCommand.NAME)) {
            return OptionalInt.of(DiskBackupCommand.run(arguments, out, err));
        }
        boolean isDisposable = command.equals(DisposableCommand.NAME);
        for (int i = isDisposable ? 1 : 0; i < arguments.size(); i++) {
            var argument = arguments.get(i);
            if (!argument.isEmpty() && !SETTING.matcher(argument).matches()) {
                // The argument is not printed: it may be a secret after "--property ".
                err.println("holdfast: argument " + (i + 1) + " must have the form --PROPERTY=VALUE; see --help");
                return OptionalInt.of(USAGE_ERROR);
            }
        }
        return isDisposable
                ? OptionalInt.of(DisposableCommand.run(arguments.subList(1, arguments.size()), out, err))
                : OptionalInt.empty();
    }

    private static boolean isOnTerminal() {
        var console = System.console();
        return console != null && console.isTerminal();
    }

    private static String buildDetails() {
        return " (commit " + BuildCommit.current().orElse("unknown") + ", feature level " + FeatureBound.CURRENT + ")";
    }

    /** The version in the jar's manifest. */
    static String version() {
        return Objects.requireNonNullElse(JarCommands.class.getPackage().getImplementationVersion(), "unknown");
    }
}
