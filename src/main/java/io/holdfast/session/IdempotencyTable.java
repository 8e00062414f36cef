package io.holdfast.session;

import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Result;
import io.holdfast.core.RowCodec;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Stamp;
import org.jspecify.annotations.Nullable;

/**
 * The results of recent requests by idempotency key (Idempotent Receiver): a retry under the same key gets the same
 * result and changes nothing, on whichever leader it arrives. Entries outlive their sessions. The table is bounded by
 * the number of entries, the number of elements in their results, the length of the keys, and by age in cluster time.
 */
public final class IdempotencyTable {

    /** Enough for ten seconds at 10,000 mutations per second. Every snapshot contains all entries. */
    public static final int ROWS_MAX = 100_000;

    /**
     * The total length of all principals and keys. The maximum number of entries with UUIDs as keys takes half of it.
     */
    public static final long KEY_CHARS_MAX = 8_000_000;

    /**
     * The total number of elements in all results: a batch of a hundred messages costs as much memory and snapshot time
     * as a hundred messages.
     */
    public static final int PARTS_MAX = 100_000;

    public static final long KEPT_MILLIS = 300_000;

    /**
     * The result of one request.
     *
     * @param sequence the sequence of the step that answered it
     */
    public record Answered(IdempotencyKey key, long fingerprint, long sequence, long atMillis, Result result) {}

    private final AnswerQueue answers;

    /** @param codec must know every result */
    public IdempotencyTable(RowCodec codec) {
        this.answers = new AnswerQueue(codec);
    }

    public @Nullable Answered find(IdempotencyKey key) {
        return answers.find(key);
    }

    /** @param key must not be in the table */
    public void remember(Stamp at, IdempotencyKey key, long fingerprint, Result result) {
        answers.addLast(new Answered(key, fingerprint, at.sequence(), at.millis(), result));
        forget(at.millis() - KEPT_MILLIS);
    }

    /**
     * Removes entries that exceed the age or size limits. They are in order of time, so only the oldest need to be
     * checked.
     */
    private void forget(long beforeMillis) {
        while (answers.size() > 0 && (!isWithinBounds() || answers.firstMillis() < beforeMillis)) {
            answers.removeFirst();
        }
    }

    private boolean isWithinBounds() {
        return answers.size() <= ROWS_MAX && answers.parts() <= PARTS_MAX && answers.keyChars() <= KEY_CHARS_MAX;
    }

    /** The estimated heap size of the table. */
    public long heapBytes() {
        return answers.heapBytes();
    }

    public int size() {
        return answers.size();
    }

    public void save(RowSink rows) {
        rows.putAll(answers.snapshot());
    }

    public void load(RowSource rows) {
        while (rows.hasNext()) {
            answers.addLast(rows.take(Answered.class));
        }
    }
}
