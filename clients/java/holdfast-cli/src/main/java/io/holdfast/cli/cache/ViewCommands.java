package io.holdfast.cli.cache;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Problem;
import io.holdfast.cli.core.Response;
import io.holdfast.cli.core.Table;
import io.holdfast.cli.core.Target;
import io.holdfast.client.ClusterUnavailableException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows and watches the entries with a prefix. It polls by itself, because {@code -o json} prints the node's responses. */
public final class ViewCommands {

    private static final Duration POLL = Duration.ofSeconds(10);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    private final Invocation invocation;
    private final Cluster cluster;
    private final Output output;

    public ViewCommands(Invocation invocation) {
        this.invocation = invocation;
        cluster = invocation.cluster();
        output = invocation.output();
    }

    @Command(name = "cache view", description = "show the entries with this prefix, with their values")
    public void view(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "PREFIX", arity = "0..1", defaultValue = "") String prefix)
            throws InterruptedException {
        print(cluster.get(target(name, prefix)));
    }

    @Command(name = "cache watch", description = "show the entries with this prefix now and after every change")
    public void watch(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "PREFIX", arity = "0..1", defaultValue = "") String prefix)
            throws InterruptedException {
        var target = target(name, prefix);
        for (var view = cluster.get(target);
                ;
                view = awaitChange(target, view.json().exact("state"))) {
            print(view);
            output.say("");
            output.flush();
        }
    }

    private Response awaitChange(Target target, String state) throws InterruptedException {
        var poll = target.with("after", state).with("wait", POLL.toSeconds() + "s");
        while (true) {
            try {
                var view = cluster.require(cluster.send(poll.request("GET").held(POLL)), "");
                if (!view.json().exact("state").equals(state)) {
                    return view;
                }
            } catch (ClusterUnavailableException e) {
                output.note("holdfast: " + Problem.of(e).reason(invocation.self()) + "; retrying");
                Thread.sleep(RETRY_PAUSE);
            }
        }
    }

    private static Target target(String name, String prefix) {
        return Target.of("caches", name, "view").with("prefix", prefix);
    }

    private void print(Response view) {
        if (!output.printIfJson(view)) {
            var table = new Table("KEY=key", "VERSION=version", "VALUE=value");
            view.json().list("entries").forEach(table::add);
            table.print(output);
        }
    }
}
