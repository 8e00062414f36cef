package io.holdfast.linearizability;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Records the requests and results of all clients on one monotonic clock. Thread-safe. */
public final class History<I, O> {

    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final long originNanos = System.nanoTime();
    private final ConcurrentLinkedQueue<Invocation> invocations = new ConcurrentLinkedQueue<>();
    private final AtomicLong completed = new AtomicLong();

    /** Records the start of an operation. Call it just before the request is sent. */
    public Invocation invoke(int client, I input) {
        var invocation = new Invocation(client, input);
        invocations.add(invocation);
        invocation.invokedNanos = now();
        return invocation;
    }

    /** The operations in the order of their invocation. Those that are not completed have an unknown outcome. */
    public List<Operation<I, O>> operations() {
        return invocations.stream()
                .flatMap(Invocation::operation)
                .sorted(Comparator.comparingLong(Operation::invokedNanos))
                .toList();
    }

    public long completed() {
        return completed.get();
    }

    public long unknown() {
        return invocations.stream()
                .filter(invocation -> invocation.output == null && !invocation.withdrawn)
                .count();
    }

    /**
     * Writes one JSON object per line, so that a run can be inspected, minimized, or passed to other checkers. The
     * format is described in docs/internals/fault-tests.md.
     */
    public static <I, O> void write(Collection<Operation<I, O>> operations, Path file) {
        try {
            Files.write(file, operations.stream().map(History::json).toList());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    private static <I, O> String json(Operation<I, O> operation) {
        ObjectNode line = JSON.createObjectNode();
        line.put("client", operation.client());
        line.put("call", operation.invokedNanos());
        describe(line, "operation", "input", operation.input());
        if (operation.output() != null) {
            line.put("return", operation.completedNanos());
            describe(line, "result", "output", operation.output());
        }
        return JSON.writeValueAsString(line);
    }

    private static void describe(ObjectNode line, String kind, String fields, @Nullable Object value) {
        Objects.requireNonNull(value);
        line.put(kind, value.getClass().getSimpleName());
        line.set(fields, JSON.valueToTree(value));
    }

    private long now() {
        return System.nanoTime() - originNanos;
    }

    /** An operation in flight. Its outcome stays unknown unless one of these two methods is called. */
    public final class Invocation {

        private final int client;
        private final I input;
        private volatile long invokedNanos;
        private volatile long completedNanos;
        private volatile @Nullable O output;
        private volatile boolean withdrawn;

        private Invocation(int client, I input) {
            this.client = client;
            this.input = input;
        }

        /** Records the result. */
        public void completed(O answer) {
            completedNanos = now();
            output = Objects.requireNonNull(answer);
            completed.incrementAndGet();
        }

        /** Discards an operation that returned no result and can never take effect. */
        public void withdrawn() {
            withdrawn = true;
        }

        private Stream<Operation<I, O>> operation() {
            if (withdrawn) {
                return Stream.empty();
            }
            var answer = output;
            return Stream.of(
                    answer == null
                            ? Operation.unknown(client, input, invokedNanos)
                            : new Operation<>(client, input, answer, invokedNanos, completedNanos));
        }
    }
}
