package io.holdfast.session;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Limit;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.core.RowCodec;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Since;
import io.holdfast.core.Stamp;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The results of recent requests by idempotency key (Idempotent Receiver): a retry under the same key gets the same
 * result and changes nothing, on whichever leader it arrives. Entries outlive their sessions.
 *
 * <p>An entry is kept for {@link #KEPT_MILLIS} of cluster time. While the table exceeds its size limits, it is kept for
 * {@link #KEPT_MILLIS_MIN}; the table is then bounded by the leader, which rejects new work when memory is short. The
 * minimum applies while the table has the result of a {@link Request#revised revised} request.
 */
public final class IdempotencyTable implements UsageSource {

    /** Every snapshot contains all entries. */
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

    /** Twice the time for which the clients retry by default. */
    public static final long KEPT_MILLIS_MIN = 30_000;

    /**
     * The result of one request.
     *
     * @param sequence the sequence of the step that answered it
     */
    public record Answered(
            IdempotencyKey key,
            long fingerprint,
            long sequence,
            long atMillis,
            Result result,
            @Since(FeatureBound.RECLAMATION) boolean revised) {

        public Answered(IdempotencyKey key, long fingerprint, long sequence, long atMillis, Result result) {
            this(key, fingerprint, sequence, atMillis, result, false);
        }
    }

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
        remember(new Answered(key, fingerprint, at.sequence(), at.millis(), result));
    }

    /** @param answered its key must not be in the table */
    public void remember(Answered answered) {
        answers.addLast(answered);
        forget(answered.atMillis());
    }

    /** Removes expired entries. Without revised requests, only {@link #remember} does, as in earlier releases. */
    public void timePassed(long millis) {
        if (answers.hasRevised()) {
            forget(millis);
        }
    }

    /** When an idle group must call {@link #timePassed}. This is late, so that one log entry removes many results. */
    public OptionalLong nextDeadline() {
        long keptMillis = isWithinBounds() ? KEPT_MILLIS : KEPT_MILLIS_MIN;
        return answers.hasRevised()
                ? OptionalLong.of(answers.firstMillis() + keptMillis + keptMillis / 10)
                : OptionalLong.empty();
    }

    /**
     * Removes entries that exceed the age or size limits. They are in order of time, so only the oldest need to be
     * checked.
     */
    private void forget(long millis) {
        while (answers.size() > 0 && isExpired(millis - answers.firstMillis())) {
            answers.removeFirst();
        }
    }

    private boolean isExpired(long ageMillis) {
        return ageMillis > KEPT_MILLIS || (!isWithinBounds() && (!answers.hasRevised() || ageMillis > KEPT_MILLIS_MIN));
    }

    /** How long keys are retained at the current load: the age of the oldest one if the table is about full. */
    public long windowMillis(long millis) {
        long percent = Math.max(
                100L * answers.size() / ROWS_MAX,
                Math.max(100 * answers.parts() / PARTS_MAX, 100 * answers.keyChars() / KEY_CHARS_MAX));
        return percent < 99
                ? KEPT_MILLIS
                : Math.clamp(millis - answers.firstMillis(), answers.hasRevised() ? KEPT_MILLIS_MIN : 0, KEPT_MILLIS);
    }

    @Override
    public void reportUsage(UsageReport report) {
        report.add(Limit.IDEMPOTENCY_KEYS, answers.size(), ROWS_MAX);
        answers.forEachPrincipal((principal, bytes) -> report.heap(LimitConsumer.keysOf(principal), bytes));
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
