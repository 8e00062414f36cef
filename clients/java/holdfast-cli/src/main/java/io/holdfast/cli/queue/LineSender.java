package io.holdfast.cli.queue;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Problem;
import io.holdfast.client.BatchException;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Message;
import io.holdfast.client.MessageQueue;
import io.holdfast.client.OutcomeUnknownException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Sends each line of a stream as a message. A batch has the lines that have arrived, so a slow writer's are sent at once.
 * One batch follows the other, which keeps their order.
 */
final class LineSender {

    private static final int CHUNK_BYTES = 256 << 10;

    /** No cluster accepts a body of this size, so the rest of such a line is not read into memory. */
    private static final int LINE_BYTES_MAX = 2 << 20;

    private final Invocation invocation;
    private final MessageQueue queue;
    private final MessageOptions options;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();
    private final List<Message> batch = new ArrayList<>();
    private long sent;

    LineSender(Invocation invocation, MessageQueue queue, MessageOptions options) {
        this.invocation = invocation;
        this.queue = queue;
        this.options = options;
    }

    void sendAll(InputStream input) {
        queue.validate(options.message(new byte[0])); // an invalid option is refused before any input is read
        var chunk = new byte[CHUNK_BYTES];
        for (int length = read(input, chunk); length >= 0; length = read(input, chunk)) {
            int begin = 0;
            for (int at = 0; at < length; at++) {
                if (chunk[at] == '\n') {
                    line.write(chunk, begin, at - begin);
                    endLine();
                    begin = at + 1;
                }
            }
            line.write(chunk, begin, length - begin);
            sendBatch();
            if (line.size() > LINE_BYTES_MAX) {
                throw CommandFailure.failed(progress(0) + ": the next line is longer than any message may be");
            }
        }
        if (line.size() > 0) {
            endLine();
            sendBatch();
        }
    }

    private int read(InputStream input, byte[] chunk) {
        try {
            return input.read(chunk);
        } catch (IOException e) {
            throw CommandFailure.failed(progress(0) + ": cannot read the input: " + CommandFailure.describe(e));
        }
    }

    private void endLine() {
        var bytes = line.toByteArray();
        line.reset();
        boolean hasReturn = bytes.length > 0 && bytes[bytes.length - 1] == '\r';
        var message = options.message(hasReturn ? Arrays.copyOf(bytes, bytes.length - 1) : bytes);
        try {
            queue.validate(message); // a node would reject only this line, and accept the later ones of its batch
        } catch (IllegalArgumentException e) {
            sendBatch();
            throw CommandFailure.failed(progress(0) + ": the next line is invalid: " + e.getMessage());
        } catch (HoldfastException e) {
            throw failure(0, Problem.of(e), "");
        }
        batch.add(message);
        if (batch.size() == MessageQueue.BATCH_MAX) {
            sendBatch();
        }
    }

    private void sendBatch() {
        List<String> ids;
        try {
            ids = queue.sendAll(batch);
        } catch (BatchException e) {
            throw failure(e.failures());
        } catch (HoldfastException e) {
            var failures = new TreeMap<Integer, HoldfastException>();
            IntStream.range(0, batch.size()).forEach(index -> failures.put(index, e));
            throw failure(failures);
        }
        sent += batch.size();
        batch.clear();
        try {
            ids.forEach(invocation.output()::say);
            invocation.output().flush();
        } catch (CommandFailure e) {
            throw new CommandFailure(e.exitCode(), progress(0) + ": their ids cannot be written");
        }
    }

    /** A batch is not atomic, so lines after the first failure may have been accepted. */
    private CommandFailure failure(SortedMap<Integer, HoldfastException> failures) {
        int first = failures.firstKey();
        var accepted = lineNumbers(index -> index > first && !failures.containsKey(index));
        var uncertain = lineNumbers(index -> failures.get(index) instanceof OutcomeUnknownException);
        var others = (accepted.isEmpty() ? "" : ", and also the line(s) " + accepted)
                + (uncertain.isEmpty() ? "" : ", and perhaps the line(s) " + uncertain);
        return failure(first, Problem.of(failures.firstEntry().getValue()), others);
    }

    private CommandFailure failure(int accepted, Problem problem, String others) {
        return new CommandFailure(
                problem.exitCode(), progress(accepted) + others + ": " + problem.reason(invocation.self()));
    }

    /** Returns the numbers of the selected lines of the batch, as in {@code 3, 5-9}. */
    private String lineNumbers(IntPredicate isSelected) {
        var ranges = new ArrayList<String>();
        for (int begin = 0, end = 0; begin < batch.size(); begin = ++end) {
            while (end < batch.size() && isSelected.test(end)) {
                end++;
            }
            if (end > begin) {
                ranges.add((sent + begin + 1) + (end - begin > 1 ? "-" + (sent + end) : ""));
            }
        }
        return String.join(", ", ranges);
    }

    private String progress(int acceptedOfBatch) {
        return "stopped after sending the first " + (sent + acceptedOfBatch) + " line(s) to " + queue.name();
    }
}
