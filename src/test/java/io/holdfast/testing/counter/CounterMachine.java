package io.holdfast.testing.counter;

import io.holdfast.core.CommandOutcome;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Machine;
import io.holdfast.core.Payload;
import io.holdfast.core.QueryableMachine;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Result;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Stamp;
import io.holdfast.testing.counter.CounterCommand.Add;
import io.holdfast.testing.counter.CounterCommand.Take;
import io.holdfast.testing.counter.CounterEvent.CounterTopic;
import io.holdfast.testing.counter.CounterQueryResult.Notes;
import io.holdfast.testing.counter.CounterQueryResult.Value;
import io.holdfast.testing.counter.CounterResult.Added;
import io.holdfast.testing.counter.CounterResult.Empty;
import io.holdfast.testing.counter.CounterResult.Taken;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state machine of counters; the last note of each counter is in the key-value store. */
public final class CounterMachine implements Machine<CounterCommand>, QueryableMachine<CounterCommand> {

    /** A counter and its note in a snapshot. */
    record CounterRow(String name, long value, @Nullable Payload note) {}

    private final Map<String, Long> values = new TreeMap<>();
    private final KeyValueStore keyValueStore;

    CounterMachine(KeyValueStore keyValueStore) {
        this.keyValueStore = keyValueStore;
    }

    @Override
    public CommandOutcome<CounterResult> apply(Stamp at, CounterCommand command) {
        long before = values.getOrDefault(command.name(), 0L);
        return switch (command) {
            case Add add -> {
                keyValueStore.put(key(add.name()), add.note().bytes());
                yield changed(new Added(before + add.amount()), add.name(), before + add.amount());
            }
            case Take _ when before == 0 -> CommandOutcome.of(new Empty());
            case Take take -> changed(new Taken(before - 1), take.name(), before - 1);
        };
    }

    private CommandOutcome<CounterResult> changed(CounterResult result, String name, long value) {
        values.put(name, value);
        return CommandOutcome.of(result, new CounterEvent(new CounterTopic(name), value));
    }

    @Override
    public RemoteQueryResult query(RemoteQuery<?> remoteQuery, long nowMillis) {
        return switch ((CounterQuery<?>) remoteQuery) {
            case CounterQuery.ValueOf(var name) -> new Value(values.getOrDefault(name, 0L));
        };
    }

    @Override
    public @Nullable Result answerWithoutLog(CounterCommand command, long nowMillis) {
        return command instanceof Take(var name) && values.getOrDefault(name, 0L) == 0 ? new Empty() : null;
    }

    @Override
    public @Nullable RemoteQueryResult attachment(CounterCommand command, Result result) {
        return result instanceof Taken ? new Notes(Collections.singletonList(note(command.name()))) : null;
    }

    private @Nullable Payload note(String name) {
        var bytes = keyValueStore.get(key(name));
        return bytes == null ? null : new Payload(bytes);
    }

    private static byte[] key(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void save(RowSink rows) {
        values.forEach((name, value) -> rows.put(new CounterRow(name, value, note(name))));
    }

    @Override
    public void load(RowSource rows, int version) {
        while (rows.hasNext()) {
            var row = rows.take(CounterRow.class);
            values.put(row.name(), row.value());
            if (row.note() != null) {
                keyValueStore.put(key(row.name()), row.note().bytes());
            }
        }
    }
}
