package io.holdfast.cli.cache;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Formats;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Table;
import io.holdfast.cli.core.Target;
import io.holdfast.cli.definition.ResourceCollection;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Creates, changes, lists and describes caches. */
public final class CacheCommands {

    private static final String SETTINGS = """

            Settings (cache describe shows their values):
              maxBytes                   the size above which entries are evicted
              eviction                   "use" or "written": evict unused entries first, or the least recently written;
                                         or, only at creation, "none": refuse writes above maxBytes
              ttl, negativeTtl           how long entries and negative entries are fresh, such as "5m"
              jitter                     the percentage by which a lifetime may be shortened at random
              staleWhileRevalidate, staleIfError   how long a stale entry may still be returned
              backing                    "none" or "redis"; cannot be changed later
              copies                     "all" or "leader-region": which nodes keep copies
              clientCopies               true if clients may keep copies

            Example: holdfast cache set users '{"ttl":"10m"}'""";

    private final Cluster cluster;
    private final Output output;
    private final ResourceCollection caches;

    public CacheCommands(Invocation invocation) {
        cluster = invocation.cluster();
        output = invocation.output();
        caches = new ResourceCollection(invocation, "cache");
    }

    @Command(name = "cache create", description = "create a cache, or replace all its settings", footer = SETTINGS)
    public void create(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(
                            paramLabel = "SETTINGS",
                            arity = "0..1",
                            defaultValue = "",
                            description = "JSON: '{\"ttl\":\"5m\"}'")
                    String settings)
            throws InterruptedException {
        caches.create(name, settings);
    }

    @Command(
            name = "cache set",
            description = "change these settings of a cache, and keep the others",
            footer = SETTINGS)
    public void set(@Parameters(paramLabel = "NAME") String name, @Parameters(paramLabel = "SETTINGS") String settings)
            throws InterruptedException {
        caches.change(name, settings);
    }

    @Command(name = "cache list", description = "list the caches with their sizes; in a pipe, only their names")
    public void list(@Parameters(paramLabel = "PREFIX", arity = "0..1", defaultValue = "") String prefix)
            throws InterruptedException {
        if (!output.isForReading()) {
            caches.printNames(target -> target.with("prefix", prefix));
            return;
        }
        var table = new Table("CACHE", "ENTRIES", "SIZE", "LIMIT");
        for (var row : caches.rows(target -> target.with("prefix", prefix))) {
            table.add(
                    row.resource().text("cache"),
                    (row.isComplete() ? "" : "at least ") + row.stats().number("entries"),
                    Formats.size(row.stats().number("bytes")),
                    Formats.size(row.resource().number("maxBytes")));
        }
        table.print(output);
    }

    @Command(name = "cache describe", description = "show the size, counters and settings of a cache")
    public void describe(@Parameters(paramLabel = "NAME") String name) throws InterruptedException {
        caches.describe(name, stats -> printStats(stats, true));
    }

    @Command(name = "cache stats", description = "show the number of entries, their size, and hits and misses")
    public void stats(@Parameters(paramLabel = "NAME") String name) throws InterruptedException {
        var response = cluster.get(Target.of("caches", name, "stats"));
        if (!output.printIfJson(response)) {
            printStats(response.json(), output.isForReading());
        }
    }

    private void printStats(Document stats, boolean isForReading) {
        print("entries", stats.text("entries"));
        print("absent", stats.text("absent"));
        print("bytes", isForReading ? Formats.size(stats.number("bytes")) : stats.text("bytes"));
        print("written", stats.text("counts.written"));
        print("deleted", stats.text("counts.deleted"));
        print("evicted", stats.text("counts.evicted"));
        print("dirty", stats.text("dirty"));
        print("reloaded", stats.text("counts.reloaded"));
        print("hits", sum(stats.at("gets"), "hit_local", "hit_leader", "negative", "stale"));
        print("misses", sum(stats.at("gets"), "miss", "fill_wait"));
    }

    private void print(String label, String value) {
        output.say("%-10s %s".formatted(label, value));
    }

    private static String sum(Document counts, String... names) {
        return Long.toString(Stream.of(names).mapToLong(counts::number).sum());
    }
}
