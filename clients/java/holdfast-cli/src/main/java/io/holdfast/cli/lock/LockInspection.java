package io.holdfast.cli.lock;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Formats;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Table;
import io.holdfast.cli.core.Target;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows locks with their holders and waiters, and releases a lock by force. */
public final class LockInspection {

    private final Invocation invocation;
    private final Output output;

    public LockInspection(Invocation invocation) {
        this.invocation = invocation;
        output = invocation.output();
    }

    @Command(name = "locks", description = "list the locks that have holders or waiters, with their owners")
    public void locks(@Parameters(paramLabel = "PREFIX", defaultValue = "") String prefix) throws InterruptedException {
        invocation
                .cluster()
                .printList(
                        Target.of("locks").with("limit", 500).with("prefix", prefix),
                        "locks",
                        "LOCK=lock",
                        "MODE=mode",
                        "TOKEN=token",
                        "HELD:time=holders.0.heldMillis",
                        "WAITERS=waiterCount",
                        "OWNERS=holders.*.owner");
    }

    @Command(name = "who", description = "show the holders and waiters of a lock")
    public void who(@Parameters(paramLabel = "LOCK") String name) throws InterruptedException {
        var response = invocation.cluster().get(Target.of("locks", name));
        if (output.printIfJson(response)) {
            return;
        }
        var lock = response.json();
        if (lock.text("state").equals("FREE")) {
            output.say(name + " is free.");
            return;
        }
        printDelay(name, lock);
        var table = new Table("", "MODE", "TOKEN", "FOR", "SESSION", "OWNER");
        lock.list("holders").forEach(holder -> add(table, "holds", holder, "heldMillis"));
        lock.list("waiters")
                .forEach(waiter -> add(table, "waits, " + waiter.text("position") + ".", waiter, "waitingMillis"));
        table.print(output);
    }

    private static void add(Table table, String role, Document party, String since) {
        var time = Formats.duration(party.number(since));
        table.add(role, party.text("mode"), party.text("token"), time, party.text("session"), party.text("owner"));
    }

    @Command(name = "why", description = "show the chain of owners that block the first waiter of a lock")
    public void why(@Parameters(paramLabel = "LOCK") String name) throws InterruptedException {
        var lock = invocation.cluster().get(Target.of("locks", name));
        var ticket = lock.json().exact("waiters.0.ticket");
        if (ticket.isEmpty()) {
            if (!output.printIfJson(lock)) {
                output.say("Nobody waits for " + name + ".");
            }
            return;
        }
        var chain = invocation.cluster().get(Target.of("wait-graph").with("ticket", ticket));
        if (output.printIfJson(chain)) {
            return;
        }
        var links = chain.json().list("links");
        links.forEach(link -> output.say(describe(link)));
        printDelay(name, chain.json());
        if (!links.isEmpty() && links.getLast().has("blocker")) {
            var last = links.getLast();
            output.say("%s waits for nobody; its session ends in %s unless it is kept alive."
                    .formatted(last.text("blocker"), Formats.duration(last.number("blockerSessionRemainingMillis"))));
        }
    }

    private static String describe(Document link) {
        var wait = link.text("owner") + " waits for " + link.text("lock");
        if (!link.has("held.mode")) {
            return wait + ", and " + link.text("blocker") + " is before it in the queue.";
        }
        return "%s, which %s has held for %s in mode %s."
                .formatted(
                        wait,
                        link.text("blocker"),
                        Formats.duration(link.number("held.heldMillis")),
                        link.text("held.mode"));
    }

    private void printDelay(String name, Document lock) {
        if (lock.has("delayRemainingMillis")) {
            output.say(
                    name + " stays closed for another " + Formats.duration(lock.number("delayRemainingMillis")) + ".");
        }
    }

    @Command(name = "deadlocks", description = "show the recent deadlocks, with their cycles and victims")
    public void deadlocks() throws InterruptedException {
        var response = invocation.cluster().get(Target.of("deadlocks"));
        if (output.printIfJson(response)) {
            return;
        }
        var deadlocks = response.json().list("deadlocks");
        for (var deadlock : deadlocks) {
            output.say(Formats.duration(deadlock.number("agoMillis")) + " ago, with the victim "
                    + deadlock.text("victim.owner") + ":");
            for (var link : deadlock.list("cycle")) {
                output.say("  %s waited for %s in mode %s, blocked by %s"
                        .formatted(link.texts("owner", "waitsFor", "mode", "next.owner")
                                .toArray()));
            }
        }
        if (deadlocks.isEmpty()) {
            output.say("No deadlocks were found.");
        }
    }

    @Command(name = "unlock", description = "force-release a lock; its holders may not notice immediately")
    public void unlock(
            @Parameters(paramLabel = "LOCK") String name,
            @Option(names = "--force", description = "required") boolean force,
            @Option(names = "--reason", paramLabel = "TEXT", description = "required, and recorded") @Nullable
                    String reason)
            throws InterruptedException {
        if (!force || reason == null) {
            throw CommandFailure.misused(
                    "unlock force-releases the lock from all its holders, so it requires --force and --reason TEXT");
        }
        var body = Document.JSON.createObjectNode().put("reason", reason).put("by", Caller.name(invocation.shell()));
        var request = Target.of("locks", name, "force-release").request("POST", body);
        var response = invocation.cluster().require(request, name + " was not released");
        if (!output.printIfJson(response)) {
            output.say(
                    "Released " + name + " by force; it had " + response.json().text("holders") + " holder(s).");
        }
    }
}
