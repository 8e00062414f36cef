package io.holdfast.cli.core;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One run of a command: its surroundings, its output, and the cluster, which is contacted only if it is used. */
public final class Invocation implements AutoCloseable {

    private final Shell shell;
    private final Installation installation;
    private final SharedOptions options;
    private final List<String> afterSeparator;
    private final Output output;
    private @Nullable Connection connection;
    private @Nullable Cluster cluster;

    public Invocation(
            Shell shell, Installation installation, SharedOptions options, List<String> afterSeparator, Output output) {
        this.shell = shell;
        this.installation = installation;
        this.options = options;
        this.afterSeparator = afterSeparator;
        this.output = output;
    }

    public Shell shell() {
        return shell;
    }

    public Installation installation() {
        return installation;
    }

    public SharedOptions options() {
        return options;
    }

    /** Returns the arguments after the first {@code --}. They are also the last operands of the command. */
    public List<String> afterSeparator() {
        return afterSeparator;
    }

    public Output output() {
        return output;
    }

    /** Returns the program's name in messages. */
    public String self() {
        return installation.name();
    }

    /** Returns the selected nodes and credentials. Call this before reading standard input, which may begin with the key. */
    public Connection connection() {
        if (connection == null) {
            try {
                connection = Connection.select(shell, installation, options);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return connection;
    }

    public Cluster cluster() {
        if (cluster == null) {
            cluster = new Cluster(connection().builder().build(), this);
        }
        return cluster;
    }

    /**
     * Fails unless the user agrees.
     *
     * @param action what the command will do, such as "delete the queue jobs"
     * @param isConfirmed whether {@code --yes} is given
     */
    public void confirm(String action, boolean isConfirmed) throws IOException {
        if (isConfirmed) {
            return;
        }
        if (!shell.isInputTerminal()) {
            throw CommandFailure.misused("this would " + action + "; add --yes to confirm without a terminal");
        }
        output.prompt("This will " + Formats.printable(action) + ". Continue? [y/N] ");
        var reply = Input.line(shell.in());
        if (reply == null || !reply.strip().toLowerCase(Locale.ROOT).matches("y|yes")) {
            throw CommandFailure.failed("cancelled; nothing was changed");
        }
    }

    /** Returns a shell command that runs this program with other arguments, on the same cluster. */
    public String pasteable(List<String> arguments) {
        var words = new ArrayList<>(shell.program());
        var url = options.url.isEmpty() && options.context.isEmpty() ? shell.variable("HOLDFAST_URL") : options.url;
        String[][] given = {
            {"--context", options.context}, {"--url", url}, {"--key-file", options.keyFile}, {"--ca", options.ca}
        };
        for (var option : given) {
            if (!option[1].isEmpty()) {
                words.addAll(List.of(option));
            }
        }
        words.addAll(arguments);
        return words.stream().map(Formats::shellWord).collect(Collectors.joining(" "));
    }

    @Override
    public void close() {
        if (cluster != null) {
            cluster.client().close();
        }
    }
}
