package io.holdfast.cli.lock;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Table;
import io.holdfast.cli.core.Target;
import java.io.IOException;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows sessions, semaphores, elections and member groups, and ends a session. */
public final class SessionCommands {

    private final Invocation invocation;
    private final Cluster cluster;
    private final Output output;

    public SessionCommands(Invocation invocation) {
        this.invocation = invocation;
        cluster = invocation.cluster();
        output = invocation.output();
    }

    @Command(name = "session list", description = "list the sessions, or those whose names have this prefix")
    public void list(@Parameters(paramLabel = "PREFIX", defaultValue = "") String prefix) throws InterruptedException {
        cluster.printList(
                Target.of("sessions").with("limit", 100).with("prefix", prefix),
                "sessions",
                "SESSION=session",
                "TTL:time=ttlMillis",
                "LOCKS=counts.holds",
                "WAITS=counts.waits",
                "NAME=name");
    }

    @Command(name = "session describe", description = "show what a session holds and waits for")
    public void describe(@Parameters(paramLabel = "ID") String id) throws InterruptedException {
        var response = cluster.get(Target.of("sessions", id).with("remaining", true));
        if (output.printIfJson(response)) {
            return;
        }
        var session = response.json();
        new Table()
                .addFields(
                        session,
                        "Session=session",
                        "Name=name",
                        "TTL:time=ttlMillis",
                        "Expires in:time=remainingMillis",
                        "Metadata=metadata",
                        "Locks=counts.holds")
                .print(output);
        printSection("Holds", session, "holds", "lock", "mode", "token", "owner");
        printSection("Waits for", session, "waits", "lock", "mode", "position", "owner");
        printSection("Holds permits", session, "permits", "semaphore", "permits", "owner");
        printSection("Waits for permits", session, "permitWaits", "semaphore", "permits", "position", "owner");
        printSection("Leads", session, "leads", "election", "term", "candidate");
        printSection("Candidate in", session, "candidacies", "election", "position", "candidate");
        printSection("Member of", session, "memberships", "group", "member");
    }

    private void printSection(String title, Document session, String list, String... fields) {
        var columns = Stream.of(fields).map(field -> field.toUpperCase(Locale.ROOT) + "=" + field);
        Table.printSection(output, title, session.list(list), columns.toArray(String[]::new));
    }

    @Command(name = "session delete", description = "end a session, and release everything that it holds")
    public void delete(
            @Parameters(paramLabel = "ID") String id,
            @Option(names = "--yes", description = "do not ask for confirmation") boolean yes)
            throws IOException, InterruptedException {
        var target = Target.of("sessions", id);
        var session = cluster.get(target).json();
        var owner = session.text("name").isEmpty() ? "" : " (" + session.text("name") + ")";
        var locks = session.has("counts.holds") ? ", including " + session.text("counts.holds") + " lock(s)" : "";
        invocation.confirm("end the session " + id + owner + " and release everything that it holds" + locks, yes);
        if (!output.printIfJson(cluster.require(target.request("DELETE"), "the session was not ended"))) {
            output.say("Ended the session " + id + ".");
        }
    }

    @Command(name = "semaphores", description = "list the semaphores, with their permits and waiters")
    public void semaphores(@Parameters(paramLabel = "PREFIX", defaultValue = "") String prefix)
            throws InterruptedException {
        printList(
                "semaphores",
                prefix,
                "SEMAPHORE=semaphore",
                "PERMITS=permits",
                "AVAILABLE=available",
                "WAITERS=waiterCount");
    }

    @Command(name = "elections", description = "list the elections that have a leader")
    public void elections(@Parameters(paramLabel = "PREFIX", defaultValue = "") String prefix)
            throws InterruptedException {
        printList(
                "elections",
                prefix,
                "ELECTION=election",
                "LEADER=leader.candidate",
                "TERM=leader.term",
                "CANDIDATES=candidateCount",
                "VALUE=leader.value");
    }

    @Command(name = "group list", description = "list the member groups")
    public void groups(@Parameters(paramLabel = "PREFIX", defaultValue = "") String prefix)
            throws InterruptedException {
        printList("groups", prefix, "GROUP=group", "MEMBERS=memberCount");
    }

    @Command(name = "group describe", description = "list the members of a group")
    public void members(@Parameters(paramLabel = "NAME") String name) throws InterruptedException {
        cluster.printList(
                Target.of("groups", name).with("limit", 500),
                "members",
                "MEMBER=member",
                "AGE:time=memberMillis",
                "SESSION=session",
                "VALUE=value");
    }

    private void printList(String list, String prefix, String... columns) throws InterruptedException {
        cluster.printList(Target.of(list).with("limit", 500).with("prefix", prefix), list, columns);
    }
}
