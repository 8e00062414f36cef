package io.holdfast.session;

import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Result;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Stamp;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The results of recent requests by idempotency key (Idempotent Receiver): a repetition under the same key gets the
 * same answer and changes nothing, on whichever leader it arrives. Entries outlive their sessions. The table is bounded
 * by the number of entries, the number of elements in their results, the length of the keys, and by age in cluster
 * time.
 */
public final class IdempotencyTable {

    /** Enough for ten seconds with ten thousand mutations each. Every snapshot holds all of them. */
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

    /** The heap size of an entry without the characters of its key. */
    private static final int ROW_HEAP_BYTES = 210;

    private static final int PART_HEAP_BYTES = 60;

    /**
     * The result of one request.
     *
     * @param sequence of the step that answered it
     */
    public record Answered(IdempotencyKey key, long fingerprint, long sequence, long atMillis, Result result) {}

    private final Map<IdempotencyKey, Answered> answers = new LinkedHashMap<>();

    /** The same answers, oldest first. A snapshot copies this array; a walk through the map would stop the group. */
    private final ArrayDeque<Answered> byAge = new ArrayDeque<>();

    private long keyChars;
    private int parts;

    public @Nullable Answered find(IdempotencyKey key) {
        return answers.get(key);
    }

    /** @param key must not be in the table */
    public void remember(Stamp at, IdempotencyKey key, long fingerprint, Result result) {
        put(new Answered(key, fingerprint, at.sequence(), at.millis(), result));
        forget(at.millis() - KEPT_MILLIS);
    }

    private void put(Answered answered) {
        if (answers.putIfAbsent(answered.key(), answered) != null) {
            throw new IllegalStateException("answered twice: " + answered.key());
        }
        byAge.addLast(answered);
        keyChars += chars(answered.key());
        parts += answered.result().parts();
    }

    private static int chars(IdempotencyKey key) {
        return key.principal().length() + key.key().length();
    }

    /**
     * Removes entries that are too old or too many. They are in order of time, so only the oldest need to be checked.
     */
    private void forget(long beforeMillis) {
        while (!byAge.isEmpty() && (!isWithinBounds() || byAge.getFirst().atMillis() < beforeMillis)) {
            var answered = byAge.removeFirst();
            answers.remove(answered.key());
            keyChars -= chars(answered.key());
            parts -= answered.result().parts();
        }
    }

    private boolean isWithinBounds() {
        return answers.size() <= ROWS_MAX && parts <= PARTS_MAX && keyChars <= KEY_CHARS_MAX;
    }

    /** The estimated heap size of the table. */
    public long heapBytes() {
        return (long) answers.size() * ROW_HEAP_BYTES + (long) parts * PART_HEAP_BYTES + keyChars;
    }

    public int size() {
        return answers.size();
    }

    public void save(RowSink rows) {
        rows.putAll(byAge);
    }

    public void load(RowSource rows) {
        while (rows.hasNext()) {
            put(rows.take(Answered.class));
        }
    }
}
