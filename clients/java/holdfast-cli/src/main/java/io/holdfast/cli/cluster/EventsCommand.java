package io.holdfast.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Target;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Prints the event feed of one node, with a line of JSON for each event. */
public final class EventsCommand {

    private static final String DATA = "data:";

    private final Invocation invocation;

    public EventsCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Command(name = "events", description = "follow the event feed: changes of locks and all other resources")
    public void events(@Parameters(paramLabel = "PREFIX", defaultValue = "") String prefix)
            throws InterruptedException {
        var feed = Target.of("events").with("prefix", prefix);
        invocation.cluster().get(feed.with("limit", 1)); // reports a problem like any other command
        var failure = "";
        for (var node : invocation.connection().nodes()) {
            try {
                follow(node, feed);
                return;
            } catch (IOException e) {
                failure = node + ": " + CommandFailure.describe(e);
                invocation.output().warn("events may be missing, because the feed failed at " + failure);
            }
        }
        throw new CommandFailure(CommandFailure.UNREACHABLE, "no node responds (" + failure + ")");
    }

    private void follow(String node, Target feed) throws IOException {
        var http = invocation.connection().open(node, feed.encoded(), Duration.ofMinutes(1));
        http.setRequestProperty("Accept", "text/event-stream");
        try (var lines = new BufferedReader(new InputStreamReader(http.getInputStream(), UTF_8))) {
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(DATA)) {
                    invocation.output().say(line.substring(DATA.length()).strip());
                    invocation.output().flush();
                }
            }
        }
    }
}
