package io.holdfast.cli.cache;

import static io.holdfast.cli.core.CommandFailure.misused;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Input;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Table;
import io.holdfast.cli.core.Target;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists, reads and writes the entries of a cache. */
public final class EntryCommands {

    private final Invocation invocation;
    private final Cluster cluster;
    private final Output output;

    public EntryCommands(Invocation invocation) {
        this.invocation = invocation;
        cluster = invocation.cluster();
        output = invocation.output();
    }

    @Command(name = "cache keys", description = "list the keys of a cache")
    public void keys(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "PREFIX", arity = "0..1", defaultValue = "") String prefix)
            throws InterruptedException {
        var target = Target.of("caches", name, "entries").with("limit", 500);
        cluster.forEach(
                target.with("prefix", prefix.isEmpty() ? null : prefix),
                "keys",
                entry -> output.say(entry.text("key")));
    }

    @Command(name = "cache get", description = "print a value; exits with 75 if there is none")
    public int get(@Parameters(paramLabel = "NAME") String name, @Parameters(paramLabel = "KEY") String key)
            throws InterruptedException {
        var response = cluster.send(Target.of("caches", name, "entries", key).request("GET"));
        if (response.status() == 404 && response.json().text("code").startsWith("entry-")) {
            return CommandFailure.NOTHING;
        }
        output.write(cluster.require(response, key + " was not read").body());
        return 0;
    }

    @Command(name = "cache put", description = "write a value, from the argument or standard input")
    public void put(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "KEY") String key,
            @Option(names = "--ttl", paramLabel = "5m", description = "how long it is fresh; with 0s it never expires")
                    @Nullable
                    String ttl,
            @Option(names = "--tag", paramLabel = "TAG", description = "a tag by which cache purge finds it") @Nullable
                    List<String> tags,
            @Option(
                            names = "--type",
                            paramLabel = "TYPE",
                            defaultValue = "application/octet-stream",
                            description = "the content type")
                    String type,
            @Parameters(paramLabel = "VALUE", arity = "0..1") @Nullable String value)
            throws IOException, InterruptedException {
        if (ttl != null && !ttl.matches("[0-9Pp].*")) { // the node checks the rest, so every format is accepted
            throw misused("cache put: --ttl must be a duration such as 500ms, 30s, 5m or 1h, not '" + ttl + "'");
        }
        var request = Target.of("caches", name, "entries", key).with("ttl", ttl).request("PUT");
        if (tags != null) {
            request.header(
                    "Cache-Tag", tags.stream().map(EntryCommands::tagWord).collect(Collectors.joining(" ")));
        }
        var contentType = Input.headerValue("--type", type);
        var body = value == null ? invocation.shell().in().readAllBytes() : value.getBytes(UTF_8);
        cluster.require(request.body(body, contentType), key + " was not written");
    }

    private static String tagWord(String tag) {
        return Input.headerValue("--tag", tag).matches("[^ ,\"]+") ? tag : Document.write(tag);
    }

    @Command(name = "cache line", description = "show the home node of an entry, and the copies on other nodes")
    public void line(@Parameters(paramLabel = "NAME") String name, @Parameters(paramLabel = "KEY") String key)
            throws InterruptedException {
        var response = cluster.get(Target.of("caches", name, "entries", key, "line"));
        if (output.isForReading()) {
            printLine(response.json());
        } else if (!output.printIfJson(response)) {
            output.say(new String(response.body(), UTF_8));
        }
    }

    private void printLine(Document line) {
        new Table()
                .addFields(
                        line,
                        "Key=key",
                        "State=state",
                        "Version=version",
                        "Group=group",
                        "Home=home",
                        "Age:time=ageMillis",
                        "Fresh for:time=freshMillis",
                        "Dirty:flag=dirty",
                        "Tags=tags.*")
                .print(output);
        Table.printSection(
                output,
                "Copies",
                line.list("nodes"),
                "NODE=node",
                "STATE=state",
                "VERSION=version",
                "READABLE:flag=readable",
                "CLIENTS=clients.*");
    }
}
