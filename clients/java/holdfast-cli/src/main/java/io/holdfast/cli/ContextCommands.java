package io.holdfast.cli;

import static io.holdfast.cli.core.CommandFailure.misused;

import io.holdfast.cli.core.Connection;
import io.holdfast.cli.core.Contexts;
import io.holdfast.cli.core.Input;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Saves and selects the connection settings of clusters. */
public final class ContextCommands {

    private final Invocation invocation;
    private final Output output;
    private final Contexts contexts;

    public ContextCommands(Invocation invocation) {
        this.invocation = invocation;
        output = invocation.output();
        contexts = new Contexts(invocation.shell(), invocation.self());
    }

    @Command(
            name = "context add",
            description = {
                "save the connection settings of a cluster",
                "They are given as --url URL[,URL...] [--key-file FILE] [--ca FILE]; --key-file - reads standard input."
            })
    public void add(@Parameters(paramLabel = "NAME") String name) throws IOException {
        var options = invocation.options();
        var shell = invocation.shell();
        if (!options.url.matches("(?s)https?://.*")) {
            throw misused("context add: --url must list the nodes, such as"
                    + " https://n1.example.org:8080,https://n2.example.org:8080");
        }
        var ca = options.ca.isEmpty()
                ? ""
                : shell.readable(options.ca).toAbsolutePath().toString();
        var key = Connection.readKey(shell, options.keyFile);
        contexts.save(
                name,
                new Contexts.Context(Input.headerValue("--url", options.url), key, Input.headerValue("--ca", ca)));
        if (contexts.current().isEmpty()) {
            use(name);
        } else {
            output.say("Added " + name + ". Use it: " + invocation.self() + " context use " + name);
        }
    }

    @Command(name = "context use", description = "make this context the default")
    public void use(@Parameters(paramLabel = "NAME") String name) throws IOException {
        contexts.use(name);
        output.say("Commands now go to " + name + ".");
    }

    @Command(name = "context list", description = "list the contexts; an asterisk marks the current one")
    public void list() throws IOException {
        for (var name : contexts.names()) {
            output.say((name.equals(contexts.current()) ? "* " : "  ") + name + "  " + contexts.urlOf(name));
        }
    }

    @Command(name = "context remove", description = "delete a context and its saved key")
    public void remove(@Parameters(paramLabel = "NAME") String name) throws IOException {
        contexts.remove(name);
        output.say("Removed " + name + ".");
    }
}
