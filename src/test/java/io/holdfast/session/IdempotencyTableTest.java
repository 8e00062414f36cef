package io.holdfast.session;

import static io.holdfast.session.IdempotencyTable.KEPT_MILLIS;
import static io.holdfast.session.IdempotencyTable.KEY_CHARS_MAX;
import static io.holdfast.session.IdempotencyTable.PARTS_MAX;
import static io.holdfast.session.IdempotencyTable.ROWS_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Result;
import io.holdfast.core.SessionId;
import io.holdfast.core.Stamp;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.shard.QueuePrimitive;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Rows;
import io.holdfast.wire.Codec;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

@Concurrent
class IdempotencyTableTest {

    private static final Codec CODEC = new Codec(List.of(QueuePrimitive.QUEUES));
    private static final IdempotencyKey FIRST = key("first");
    private static final Result DONE = new SessionResult.Ended(new SessionId(0, 1));

    private final IdempotencyTable memo = new IdempotencyTable(CODEC);
    private long sequence;

    @Test
    void storedResultIsFoundByItsKey() {
        remember(5, FIRST);

        assertThat(memo.find(FIRST)).isEqualTo(new IdempotencyTable.Answered(FIRST, 42, 1, 5, DONE));
        assertThat(memo.find(key("second"))).isNull();
    }

    @Test
    void keysAreScopedByPrincipal() {
        remember(5, new IdempotencyKey("alice", "k"));

        assertThat(memo.find(new IdempotencyKey("bob", "k"))).isNull();
    }

    @Test
    void storedResultExpires() {
        remember(0, FIRST);

        remember(KEPT_MILLIS, key("second"));
        assertThat(memo.find(FIRST)).isNotNull();

        remember(KEPT_MILLIS + 1, key("third"));
        assertThat(memo.find(FIRST)).isNull();
        assertThat(memo.size()).isEqualTo(2);
    }

    @Test
    void onlyTheNewestResultsAreKept() {
        remember(0, FIRST);
        for (int i = 1; i < ROWS_MAX; i++) {
            remember(0, key("k" + i));
        }
        assertThat(memo.find(FIRST)).isNotNull();

        remember(0, key("surplus"));

        assertThat(memo.find(FIRST)).isNull();
        assertThat(memo.find(key("k1"))).isNotNull();
        assertThat(memo.size()).isEqualTo(ROWS_MAX);
    }

    @Test
    void largeResultsCountAsSeveralEntriesTowardsTheLimit() {
        var longest = listing(100);
        int rows = PARTS_MAX / 100;
        for (int i = 0; i < rows; i++) {
            memo.remember(new Stamp(++sequence, 0), key("k" + i), 42, longest);
        }
        assertThat(memo.size()).isEqualTo(rows);

        memo.remember(new Stamp(++sequence, 0), key("surplus"), 42, longest);

        assertThat(memo.size()).isEqualTo(rows);
        assertThat(memo.find(key("k0"))).isNull();
        assertThat(memo.find(key("k1"))).isNotNull();
    }

    @Test
    void removedResultsDoNotCountTowardsTheLimit() {
        for (int i = 0; i < PARTS_MAX / 100; i++) {
            memo.remember(new Stamp(++sequence, 0), key("k" + i), 42, listing(100));
        }
        remember(KEPT_MILLIS + 1, FIRST);

        for (int i = 0; i < PARTS_MAX / 100; i++) {
            memo.remember(new Stamp(++sequence, KEPT_MILLIS + 1), key("n" + i), 42, listing(100));
        }

        assertThat(memo.find(FIRST)).isNotNull();
    }

    private static Result listing(int parts) {
        return new QueueResult.Settled(Collections.nCopies(parts, QueueResult.SettleOutcome.DONE));
    }

    @Test
    void longKeysCountAsSeveralEntriesTowardsTheLimit() {
        var longest = "p".repeat(IdempotencyKey.PRINCIPAL_LENGTH_MAX);
        int rows = (int) (KEY_CHARS_MAX / (IdempotencyKey.PRINCIPAL_LENGTH_MAX + IdempotencyKey.KEY_LENGTH_MAX));
        for (int i = 0; i < rows; i++) {
            remember(0, longKey(longest, i));
        }
        assertThat(memo.size()).isEqualTo(rows);

        remember(0, longKey(longest, rows));
        assertThat(memo.size()).isEqualTo(rows);
        assertThat(memo.find(longKey(longest, 0))).isNull();
        assertThat(memo.find(longKey(longest, 1))).isNotNull();
    }

    @Test
    void theCountsAreTheSameAfterARestart() {
        var longest = "p".repeat(IdempotencyKey.PRINCIPAL_LENGTH_MAX);
        int rows = (int) (KEY_CHARS_MAX / (IdempotencyKey.PRINCIPAL_LENGTH_MAX + IdempotencyKey.KEY_LENGTH_MAX));
        for (int i = 0; i < rows; i++) {
            remember(0, longKey(longest, i));
        }
        var rowsOnDisk = new Rows();
        memo.save(rowsOnDisk);
        var loaded = new IdempotencyTable(CODEC);
        loaded.load(rowsOnDisk.source());

        loaded.remember(new Stamp(++sequence, 0), longKey(longest, rows), 42, DONE);

        assertThat(loaded.size()).isEqualTo(rows);
        assertThat(loaded.find(longKey(longest, 0))).isNull();
    }

    @Test
    void resultsAreRestoredInInsertionOrder() {
        remember(0, key("b"));
        remember(1, key("a"));
        var rows = new Rows();
        memo.save(rows);

        var loaded = new IdempotencyTable(CODEC);
        loaded.load(rows.source());

        var again = new Rows();
        loaded.save(again);
        assertThat(again).isEqualTo(rows);
        loaded.remember(new Stamp(3, KEPT_MILLIS + 1), key("c"), 42, DONE);
        assertThat(loaded.find(key("b"))).isNull();
        assertThat(loaded.find(key("a"))).isNotNull();
    }

    private void remember(long millis, IdempotencyKey key) {
        memo.remember(new Stamp(++sequence, millis), key, 42, DONE);
    }

    private static IdempotencyKey longKey(String principal, int number) {
        var digits = Integer.toString(number);
        return new IdempotencyKey(principal, "k".repeat(IdempotencyKey.KEY_LENGTH_MAX - digits.length()) + digits);
    }

    private static IdempotencyKey key(String key) {
        return new IdempotencyKey("", key);
    }

    private void rememberRevised(long millis, IdempotencyKey key, Result result) {
        memo.remember(new IdempotencyTable.Answered(key, 42, ++sequence, millis, result, true));
    }

    /** The benchmark's highest rate is 6,629 lock cycles of two requests each. */
    @Test
    void keyIsRetainedForTheMinimumTimeAt14000RequestsPerSecond() {
        rememberRevised(0, FIRST, DONE);
        for (long i = 1; i <= 14 * IdempotencyTable.KEPT_MILLIS_MIN; i++) {
            rememberRevised(i / 14, key(new UUID(0, i).toString()), DONE);
        }
        assertThat(memo.find(FIRST)).isNotNull();
        assertThat(memo.heapBytes()).isLessThan(64L << 20);

        memo.timePassed(IdempotencyTable.KEPT_MILLIS_MIN + 1);

        assertThat(memo.find(FIRST)).isNull();
        assertThat(memo.windowMillis(IdempotencyTable.KEPT_MILLIS_MIN + 1)).isEqualTo(IdempotencyTable.KEPT_MILLIS_MIN);
    }

    @Test
    void batchesDoNotDisplaceARecentKeyAndExpireWithoutFurtherRequests() {
        rememberRevised(0, FIRST, DONE);
        assertThat(memo.windowMillis(0)).isEqualTo(KEPT_MILLIS);
        for (int i = 0; i < 200; i++) {
            rememberRevised(i, key("batch" + i), listing(1_000));
        }
        var rows = new Rows();
        memo.save(rows);
        var loaded = new IdempotencyTable(CODEC);
        loaded.load(rows.source());
        loaded.remember(new Stamp(++sequence, 11_000), key("unrevised"), 42, DONE);
        assertThat(loaded.find(FIRST)).isNotNull();

        memo.timePassed(memo.nextDeadline().orElseThrow());
        assertThat(memo.size()).isEqualTo(PARTS_MAX / 1_000);

        memo.timePassed(memo.nextDeadline().orElseThrow());
        assertThat(memo.nextDeadline()).isEmpty();
        assertThat(memo.heapBytes()).isZero();
    }

    @Test
    void timeAloneRemovesNothingBeforeTheUpgrade() {
        remember(0, FIRST);

        memo.timePassed(2 * KEPT_MILLIS);

        assertThat(memo.find(FIRST)).isNotNull();
    }
}
