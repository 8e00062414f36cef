package io.holdfast.cli.definition;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Target;
import io.holdfast.client.HoldfastException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The queues or the caches of a cluster, with the operations that both kinds have. */
public final class ResourceCollection {

    /** Describes what a deletion would destroy. */
    @FunctionalInterface
    public interface Contents {
        String describe() throws InterruptedException;
    }

    /** A resource of a list, and its statistics. These are too low while a data group is unavailable. */
    public record Row(Document resource, Document stats, boolean isComplete) {}

    private static final Duration STATS_LIMIT = Duration.ofSeconds(3);
    private static final Duration DELETE_LIMIT = Duration.ofSeconds(30);

    private final Invocation invocation;
    private final Cluster cluster;
    private final Output output;
    private final String kind;
    private final String collection;

    /** @param kind {@code queue} or {@code cache} */
    public ResourceCollection(Invocation invocation, String kind) {
        this.invocation = invocation;
        this.kind = kind;
        cluster = invocation.cluster();
        output = invocation.output();
        collection = kind + "s";
    }

    /** Replaces all settings. Without settings, an existing resource stays unchanged. */
    public void create(String name, String settings) throws InterruptedException {
        var target = Target.of(collection, name);
        var request = settings.isEmpty()
                ? target.request("PUT", "{}").header("If-None-Match", "*")
                : target.request("PUT", settings);
        var response = cluster.send(request);
        if (response.status() == 412) {
            if (!output.printIfJson(cluster.get(target))) {
                output.say(name + " exists already, and keeps its settings.");
            }
            return;
        }
        output.warnings(cluster.require(response, name + " was not created").json());
        if (!output.printIfJson(response)) {
            output.say((response.status() == 201 ? "Created " : "Changed ") + name + ".");
        }
    }

    /** Changes the given settings, and prints the differences. */
    public void change(String name, String settings) throws InterruptedException {
        var patch = patchOf(settings);
        var target = Target.of(collection, name);
        var before = ResourceSettings.of(cluster.get(target).json());
        var response = cluster.require(target.request("PATCH", patch), name + " was not changed");
        output.warnings(response.json());
        if (!output.printIfJson(response)) {
            var changes = ResourceSettings.of(response.json()).changesSince(before);
            output.say(changes.isEmpty() ? name + " has these settings already." : String.join("\n", changes));
        }
    }

    private String patchOf(String settings) {
        var given = Document.parse(settings.getBytes(UTF_8));
        if (given.members().isEmpty()) {
            throw CommandFailure.misused(kind + " set: settings must be a JSON object, such as '{\"ttl\":\"1h\"}'");
        }
        if (!given.exact("deduplicationMode").equalsIgnoreCase("pending") || given.has("deduplication")) {
            return settings;
        }
        // A change to the pending mode does not carry over the old window.
        var patch = Document.JSON.createObjectNode().putNull("deduplication");
        given.node().forEachEntry(patch::set);
        return Document.write(patch);
    }

    /** Prints the statistics with the given function, and then the settings. */
    public void describe(String name, Consumer<Document> printStats) throws InterruptedException {
        var response = cluster.get(Target.of(collection, name));
        if (!output.printIfJson(response)) {
            output.warnings(response.json());
            printStats.accept(cluster.get(Target.of(collection, name, "stats")).json());
            ResourceSettings.of(response.json()).print(output);
        }
    }

    /** Deletes the resource, unless it is changed while the user decides. */
    public void delete(String name, boolean isConfirmed, Contents contents) throws IOException, InterruptedException {
        var target = Target.of(collection, name);
        var version = cluster.get(target).json().exact("version");
        if (!isConfirmed) {
            invocation.confirm("delete the " + kind + " " + name + " with " + contents.describe(), false);
        }
        var request = target.request("DELETE").header("If-Match", '"' + version + '"');
        if (!output.printIfJson(cluster.require(request.within(DELETE_LIMIT), name + " was not deleted"))) {
            output.say("Deleted " + name + ".");
        }
    }

    /** @param query adds the parameters that select and sort */
    public void printNames(UnaryOperator<Target> query) throws InterruptedException {
        var target = query.apply(Target.of(collection).with("limit", 500));
        cluster.forEach(target, collection, resource -> output.say(resource.text(kind)));
    }

    /** A node counts only its own replicas, so the statistics of incomplete rows are requested separately. */
    public List<Row> rows(UnaryOperator<Target> query) throws InterruptedException {
        var resources = new ArrayList<Document>();
        var target = query.apply(Target.of(collection).with("stats", true).with("limit", 50));
        cluster.forEach(target, collection, resources::add);
        var rows = new ArrayList<Row>();
        for (var resource : resources) {
            var listed = resource.at("stats");
            var complete = isComplete(listed) ? Optional.of(listed) : completeStats(resource.exact(kind));
            rows.add(new Row(resource, complete.orElse(listed), complete.isPresent()));
        }
        return rows;
    }

    /** Returns the statistics, unless they are unavailable in whole or in part. */
    public Optional<Document> completeStats(String name) throws InterruptedException {
        return readIfAvailable(Target.of(collection, name, "stats")).filter(ResourceCollection::isComplete);
    }

    /** Reads a detail without which the command can continue. */
    public Optional<Document> readIfAvailable(Target target) throws InterruptedException {
        try {
            var response = cluster.send(target.request("GET").within(STATS_LIMIT));
            return response.isSuccess() ? Optional.of(response.json()) : Optional.empty();
        } catch (HoldfastException _) {
            return Optional.empty();
        }
    }

    private static boolean isComplete(Document stats) {
        return !stats.has("unavailable.0") && !stats.has("unavailableGroups.0");
    }
}
