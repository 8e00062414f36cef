package io.holdfast.cli.cache;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Response;
import io.holdfast.cli.core.Target;
import io.holdfast.cli.definition.ResourceCollection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes or invalidates entries, or deletes a whole cache. */
public final class DeletionCommands {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Invocation invocation;
    private final Cluster cluster;
    private final Output output;

    public DeletionCommands(Invocation invocation) {
        this.invocation = invocation;
        cluster = invocation.cluster();
        output = invocation.output();
    }

    @Command(name = "cache delete", description = "delete an entry, the entries with a prefix, or the whole cache")
    public void delete(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(
                            paramLabel = "KEY",
                            arity = "0..1",
                            description = "without a key or a prefix, the cache is deleted with all its entries")
                    @Nullable
                    String key,
            @Option(names = "--prefix", paramLabel = "PREFIX", description = "delete the keys with this prefix")
                    @Nullable
                    String prefix,
            @Option(names = "--yes", description = "do not ask for confirmation; not with a key") boolean yes)
            throws IOException, InterruptedException {
        if (key != null) {
            if (yes || prefix != null) {
                throw CommandFailure.misused("cache delete: a key cannot be combined with --prefix or --yes");
            }
            cluster.require(Target.of("caches", name, "entries", key).request("DELETE"), key + " was not deleted");
        } else if (prefix != null) {
            deletePrefix(name, prefix, yes);
        } else {
            var caches = new ResourceCollection(invocation, "cache");
            caches.delete(
                    name,
                    yes,
                    () -> caches.completeStats(name)
                            .map(stats -> stats.number("entries") + " key(s)")
                            .orElse("all its data"));
        }
    }

    private void deletePrefix(String name, String prefix, boolean yes) throws IOException, InterruptedException {
        var target = Target.of("caches", name, "entries").with("prefix", prefix);
        invocation.confirm("delete the entries of " + name + " whose keys begin with '" + prefix + "'", yes);
        long deleted = 0;
        Response step;
        do {
            step = cluster.require(target.request("DELETE").within(LIMIT), "stopped after " + deleted + " key(s)");
            output.printIfJson(step);
            deleted += step.json().number("deleted");
        } while (step.json().isTrue("more"));
        if (!output.isJson()) {
            output.say("Deleted " + deleted + " key(s) of " + name + ".");
        }
    }

    @Command(
            name = "cache purge",
            description = "invalidate the entries with one of the tags; without a tag, all entries")
    public void purge(
            @Parameters(index = "0", paramLabel = "NAME") String name,
            @Parameters(index = "1..*", paramLabel = "TAG") @Nullable List<String> tags)
            throws InterruptedException {
        var request = tags == null
                ? Target.of("caches", name, "clear").request("POST")
                : Target.of("caches", name, "purge").request("POST", Map.of("tags", tags));
        output.printIfJson(cluster.require(request.within(LIMIT), name + " was not purged"));
    }
}
