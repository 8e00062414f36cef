package io.holdfast.replica;

import static io.holdfast.lock.LockPrimitive.LOCKS;

import io.holdfast.core.Command;
import io.holdfast.core.Event;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Guard;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.Owner;
import io.holdfast.core.Request;
import io.holdfast.core.TicketId;
import io.holdfast.lock.AcquireOptions;
import io.holdfast.lock.HoldRef;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Cancel;
import io.holdfast.lock.LockCommand.Claim;
import io.holdfast.lock.LockCommand.Convert;
import io.holdfast.lock.LockCommand.Extend;
import io.holdfast.lock.LockCommand.ForceRelease;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockCommand.RequestRevoke;
import io.holdfast.lock.LockEvent;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockRequest;
import io.holdfast.session.SessionCommand.EndSession;
import io.holdfast.session.SessionCommand.ExpireSession;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.testing.Replicas;
import io.holdfast.testing.Snapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Interprets the script of a transcript and applies it to a replica. Consecutive request lines are one log entry.
 *
 * <pre>
 * open WHO [name=NAME] [delay=MS]                                     end WHO                 expire WHO [generation=N]
 * acquire LOCK[+LOCK...] WHO[/OWNER] S|U|X [wait=MS] [lease=MS] [min=MS] [delay=MS] [claim=MS] [implicit]
 *     [strategy=skip] [priority=N] [victim=self] [then=end-session]
 * convert LOCK WHO[/OWNER] token=N to=S|U|X [wait=MS]
 * release LOCK[+LOCK...] WHO[/OWNER] token=N [times=N]
 * extend LOCK WHO[/OWNER] token=N lease=MS     cancel WHO ticket=N     claim WHO ticket=N
 * revoke LOCK reason=WORD grace=MS [force]     force LOCK [token=N] reason=WORD [delay=MS]
 *     (all of these: [key=K] [fence=LOCK:N])
 * pass MS      restart      show LOCK      ticket N      why N      deadlocks      sessions
 * </pre>
 */
final class TranscriptRunner {

    private static final long TTL_MILLIS = 15_000;

    private final TranscriptFormatter formatter = new TranscriptFormatter();
    private Replica replica = Replicas.of(List.of(LOCKS));
    private long now;

    /** Runs these lines and returns the results and events, line by line. */
    List<String> run(List<String> lines) {
        var output = new ArrayList<String>();
        var requests = new ArrayList<Request>();
        for (var line : lines) {
            var words = new Words(line);
            switch (words.at(0)) {
                case "pass" -> {
                    now += Long.parseLong(words.at(1));
                    append(replica.apply(new LogEntry(now, List.of())), output);
                }
                case "restart" -> replica = Snapshot.of(replica).restore(Replicas.of(List.of(LOCKS)));
                case "show" ->
                    output.add(formatter.format(replica.machine(LOCKS).queries().inspect(words.lock())));
                case "ticket" -> output.add(ticket(words));
                case "why" ->
                    replica.machine(LOCKS).queries().chain(new TicketId(Long.parseLong(words.at(1)))).stream()
                            .map(formatter::format)
                            .forEach(output::add);
                case "deadlocks" ->
                    replica.machine(LOCKS).queries().deadlocks().stream()
                            .map(formatter::format)
                            .forEach(output::add);
                case "sessions" -> output.add(sessions());
                default -> requests.add(request(words));
            }
        }
        if (!requests.isEmpty()) {
            append(replica.apply(new LogEntry(now, requests)), output);
        }
        return output;
    }

    private void append(EntryOutcome entryOutcome, List<String> output) {
        entryOutcome.outcomes().forEach(outcome -> output.add(formatter.format(outcome)));
        entryOutcome.events().stream()
                .filter(event -> !isPartOfItsResult(event))
                .forEach(event -> output.add(formatter.format(event)));
    }

    private static boolean isPartOfItsResult(Event event) {
        return event instanceof LockEvent.Acquired
                || event instanceof LockEvent.Converted
                || event instanceof LockEvent.Released;
    }

    private String ticket(Words words) {
        var view = replica.machine(LOCKS).queries().ticket(new TicketId(Long.parseLong(words.at(1))));
        return view == null ? "unknown" : formatter.format(view);
    }

    private String sessions() {
        return replica.sessions().list("", null, Integer.MAX_VALUE).stream()
                .map(view -> formatter.name(view.session()) + (view.implicit() ? " (implicit)" : ""))
                .toList()
                .toString();
    }

    private Request request(Words words) {
        var command = command(words);
        var key = words.named("key", "");
        var session = command.session();
        var implicitSession =
                words.has("implicit") && session != null ? new ImplicitSession(session, "", TTL_MILLIS) : null;
        return new Request(
                key.isEmpty() ? null : new IdempotencyKey("", key),
                words.fingerprint(),
                implicitSession,
                words.guard(),
                command);
    }

    private Command command(Words words) {
        return switch (words.at(0)) {
            case "open" ->
                new OpenSession(
                        formatter.session(words.at(1)),
                        words.named("name", words.at(1)),
                        TTL_MILLIS,
                        words.number("delay", 0),
                        Collections.emptyMap());
            case "end" -> new EndSession(formatter.session(words.at(1)));
            case "expire" -> expire(words);
            case "acquire" ->
                new Acquire(
                        words.locks().stream()
                                .map(lock -> new LockRequest(lock, LockMode.valueOf(words.at(3))))
                                .toList(),
                        new Owner(formatter.session(words.who()), words.owner()),
                        words.acquireOptions());
            case "convert" ->
                new Convert(
                        new HoldRef(words.lock(), words.token()),
                        formatter.session(words.who()),
                        words.at(2).contains("/") ? words.owner() : null,
                        LockMode.valueOf(words.named("to", "")),
                        words.acquireOptions());
            case "claim" -> new Claim(new TicketId(words.number("ticket", 0)), formatter.session(words.at(1)));
            case "revoke" ->
                new RequestRevoke(
                        words.lock(), words.named("reason", ""), words.number("grace", 0), words.has("force"));
            case "force" ->
                new ForceRelease(
                        words.lock(),
                        words.number("token", 0) == 0 ? null : words.token(),
                        null,
                        words.named("reason", ""),
                        "operator",
                        words.number("delay", 0));
            case "release" ->
                new Release(
                        words.locks().stream()
                                .map(lock -> new HoldRef(lock, words.token()))
                                .toList(),
                        formatter.session(words.who()),
                        words.at(2).contains("/") ? words.owner() : null,
                        (int) words.number("times", 1));
            case "extend" ->
                new Extend(
                        words.lock(),
                        formatter.session(words.who()),
                        words.at(2).contains("/") ? words.owner() : null,
                        words.token(),
                        words.number("lease", 0));
            case "cancel" -> new Cancel(new TicketId(words.number("ticket", 0)), formatter.session(words.at(1)));
            default -> throw new IllegalArgumentException("nobody can " + words);
        };
    }

    private ExpireSession expire(Words words) {
        var id = formatter.session(words.at(1));
        var view = replica.sessions().find(id);
        return new ExpireSession(id, words.number("generation", view == null ? 0 : view.generation()));
    }

    /** A parsed line: positional words, and named values of the form {@code name=value}. */
    private static final class Words {

        private final String line;
        private final List<String> placed = new ArrayList<>();
        private final Map<String, String> named = new HashMap<>();

        Words(String line) {
            this.line = line;
            for (var word : line.trim().split(" +")) {
                int equals = word.indexOf('=');
                if (equals < 0) {
                    placed.add(word);
                } else {
                    named.put(word.substring(0, equals), word.substring(equals + 1));
                }
            }
        }

        String at(int place) {
            return placed.get(place);
        }

        boolean has(String word) {
            return placed.contains(word);
        }

        String named(String name, String otherwise) {
            return named.getOrDefault(name, otherwise);
        }

        long number(String name, long otherwise) {
            var value = named.get(name);
            return value == null ? otherwise : Long.parseLong(value);
        }

        LockName lock() {
            return new LockName(placed.get(1));
        }

        List<LockName> locks() {
            return Arrays.stream(placed.get(1).split("\\+")).map(LockName::new).toList();
        }

        AcquireOptions acquireOptions() {
            return new AcquireOptions(
                    number("wait", 0),
                    number("lease", 0),
                    number("min", 0),
                    number("delay", AcquireOptions.DELAY_OF_THE_SESSION),
                    number("claim", 0),
                    named("strategy", "").equals("skip")
                            ? AcquireOptions.Strategy.SKIP
                            : AcquireOptions.Strategy.RESERVE,
                    (int) number("priority", 0),
                    named("victim", "").equals("self")
                            ? AcquireOptions.VictimPolicy.SELF
                            : AcquireOptions.VictimPolicy.YOUNGEST,
                    named("then", "").equals("end-session")
                            ? AcquireOptions.OnDeadlock.END_SESSION
                            : AcquireOptions.OnDeadlock.FAIL_WAIT,
                    "");
        }

        @Nullable
        Guard guard() {
            var fence = named.get("fence");
            if (fence == null) {
                return null;
            }
            int colon = fence.lastIndexOf(':');
            return new Guard(fence.substring(0, colon), Long.parseLong(fence.substring(colon + 1)));
        }

        String who() {
            return placed.get(2).replaceAll("/.*", "");
        }

        String owner() {
            var who = placed.get(2);
            return who.contains("/") ? who.substring(who.indexOf('/') + 1) : "";
        }

        FencingToken token() {
            return new FencingToken(number("token", 0));
        }

        /** Returns the request's fingerprint, which ignores the id of an implicit session. */
        long fingerprint() {
            var line = new ArrayList<>(placed);
            if (line.remove("implicit")) {
                line.remove(2);
            }
            return (line + " " + new TreeMap<>(named)).hashCode();
        }

        @Override
        public String toString() {
            return line;
        }
    }
}
