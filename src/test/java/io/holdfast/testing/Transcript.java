package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Command;
import io.holdfast.core.Event;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.Machine;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import io.holdfast.core.TypeTag;
import io.holdfast.replica.EntryOutcome;
import io.holdfast.replica.LogEntry;
import io.holdfast.replica.Replica;
import io.holdfast.replica.RequestOutcome;
import io.holdfast.session.SessionCommand.EndSession;
import io.holdfast.session.SessionCommand.ExpireSession;
import io.holdfast.session.SessionCommand.OpenSession;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;

/**
 * Runs transcripts of one primitive, each in a replica of its own: commands and queries, a line of four dashes, and the
 * expected results and events. Commands in a row are one log entry. With {@code -Dholdfast.rewrite=true} the transcripts
 * are rewritten with the actual results, which have to be reviewed before they are committed.
 *
 * <pre>
 * open WHO      end WHO      expire WHO      pass MS      restart
 * COMMAND component=value ... [implicit] [key=K]
 * queries of the primitive
 * </pre>
 */
public final class Transcript<M extends Machine<?>> {

    private static final Path STORIES = Path.of("src/test/resources/transcripts");
    private static final String DASHES = "----";
    private static final long TTL_MILLIS = 15_000;

    /** Answers the queries of a transcript; returns null if the line is not a query. */
    public interface Query<M> {

        @Nullable
        Record at(M machine, RecordText.Line line);
    }

    private final Primitive<?, M> primitive;
    private final Query<M> query;
    private final RecordText recordText = new RecordText();
    private Replica replica;
    private long now;

    private Transcript(Primitive<?, M> primitive, Query<M> query) {
        this.primitive = primitive;
        this.query = query;
        this.replica = Replicas.of(List.of(primitive));
    }

    /** One test for each transcript in the folder of the primitive. */
    public static <M extends Machine<?>> Stream<DynamicTest> stories(Primitive<?, M> primitive, Query<M> query) {
        try (var files = Files.list(STORIES.resolve(primitive.name()))) {
            return files.sorted().toList().stream()
                    .map(file -> DynamicTest.dynamicTest(
                            file.getFileName().toString(), () -> new Transcript<>(primitive, query).play(file)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void play(Path file) throws IOException {
        var written = Files.readString(file);
        var output = String.join("\n", retell(written.lines().toList())) + "\n";
        if (Boolean.getBoolean("holdfast.rewrite")) {
            Files.writeString(file, output);
            return;
        }
        assertThat(output).as(file.toString()).isEqualTo(written);
    }

    private List<String> retell(List<String> lines) {
        var output = new ArrayList<String>();
        var asked = new ArrayList<String>();
        boolean answering = false;
        for (var line : lines) {
            if (line.isEmpty()) {
                answering = false;
                asked.clear();
            }
            if (line.equals(DASHES)) {
                output.add(DASHES);
                output.addAll(tell(asked));
                answering = true;
            } else if (!answering) {
                output.add(line);
                if (!line.startsWith("#") && !line.isEmpty()) {
                    asked.add(line);
                }
            }
        }
        return output;
    }

    private List<String> tell(List<String> lines) {
        var output = new ArrayList<String>();
        var requests = new ArrayList<Request>();
        for (var text : lines) {
            var line = new RecordText.Line(text);
            switch (line.verb()) {
                case "pass" -> {
                    flush(requests, output);
                    now += Long.parseLong(line.at(1));
                    tell(replica.apply(new LogEntry(now, List.of())), output);
                }
                case "restart" -> {
                    flush(requests, output);
                    replica = Snapshot.of(replica).restore(Replicas.of(List.of(primitive)));
                }
                case "show", "ticket" -> {
                    flush(requests, output);
                    var seen = query.at(replica.machine(primitive), line);
                    output.add(seen == null ? "nothing" : recordText.tell(seen));
                }
                default -> requests.add(request(line));
            }
        }
        flush(requests, output);
        return output;
    }

    private void flush(List<Request> requests, List<String> output) {
        if (!requests.isEmpty()) {
            tell(replica.apply(new LogEntry(now, requests)), output);
            requests.clear();
        }
    }

    private void tell(EntryOutcome entryOutcome, List<String> output) {
        entryOutcome.outcomes().forEach(outcome -> output.add(tell(outcome)));
        entryOutcome.events().forEach(event -> output.add("! " + tell(event)));
    }

    private String tell(RequestOutcome outcome) {
        return recordText.tell((Record) outcome.result()) + (outcome.replayed() ? " (as before)" : "");
    }

    private String tell(Event event) {
        return recordText.tell((Record) event);
    }

    private Request request(RecordText.Line line) {
        var command = command(line);
        var key = line.named("key", "");
        var session = command.session();
        var implicitSession =
                line.has("implicit") && session != null ? new ImplicitSession(session, "", TTL_MILLIS) : null;
        return new Request(key.isEmpty() ? null : new IdempotencyKey("", key), 0, implicitSession, command);
    }

    private Command command(RecordText.Line line) {
        return switch (line.verb()) {
            case "open" ->
                new OpenSession(recordText.session(line.at(1)), line.at(1), TTL_MILLIS, Collections.emptyMap());
            case "end" -> new EndSession(recordText.session(line.at(1)));
            case "expire" -> expire(line);
            default ->
                recordText.<Command>read(
                        line, primitive.commands().stream().map(TypeTag::type).toList());
        };
    }

    private ExpireSession expire(RecordText.Line line) {
        var session = recordText.session(line.at(1));
        var view = replica.sessions().find(session);
        return new ExpireSession(session, view == null ? 0 : view.generation());
    }
}
