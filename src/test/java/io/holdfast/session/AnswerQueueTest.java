package io.holdfast.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.IdempotencyKey;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.shard.QueuePrimitive;
import io.holdfast.session.IdempotencyTable.Answered;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Replicas;
import io.holdfast.testing.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the queue with a plain map of the same results. */
@Randomized
@Concurrent
class AnswerQueueTest {

    private final AnswerQueue queue = new AnswerQueue(Replicas.codec(List.of(QueuePrimitive.QUEUES)));
    private final LinkedHashMap<IdempotencyKey, Answered> model = new LinkedHashMap<>();
    private long sequence;

    static Stream<Named<Long>> seeds() {
        return Seeds.count(3).arguments();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void queueAgreesWithAMap(long seed) {
        var random = new Random(seed);
        for (int phase = 0; phase < 12; phase++) {
            // The queue grows to many pages and then shrinks until it is empty. Removed keys are reused.
            int addPercent = phase % 3 == 2 ? 10 : 70;
            for (int step = 0; step < 2_000; step++) {
                var key = new IdempotencyKey("p".repeat(random.nextInt(3)), "k" + random.nextInt(2_000));
                assertThat(queue.find(key)).isEqualTo(model.get(key));
                if (random.nextInt(100) >= addPercent) {
                    removeFirst();
                } else if (!model.containsKey(key)) {
                    add(key, random.nextInt(20) == 0 ? 100 : 1);
                }
            }
            assertSameAsModel();
        }
    }

    @Test
    void snapshotIsUnaffectedByLaterChanges() {
        add(0, 700);
        for (int i = 0; i < 300; i++) {
            removeFirst();
        }
        var expected = new ArrayList<>(model.values());
        var snapshot = queue.snapshot();

        add(700, 2_000);
        while (!model.isEmpty()) {
            removeFirst();
        }

        assertThat(snapshot).containsExactlyElementsOf(expected);
        assertThat(queue.heapBytes()).isZero();
    }

    @Test
    void principalAndKeyWithTheSameConcatenationDoNotCollide() {
        add(new IdempotencyKey("ab", "c"), 1);

        assertThat(queue.find(new IdempotencyKey("a", "bc"))).isNull();
    }

    private void add(int from, int to) {
        for (int i = from; i < to; i++) {
            add(new IdempotencyKey("", "k" + i), 1 + i % 50);
        }
    }

    private void add(IdempotencyKey key, int parts) {
        var result = new QueueResult.Settled(Collections.nCopies(parts, QueueResult.SettleOutcome.DONE));
        var answered = new Answered(key, key.hashCode(), ++sequence, 10 * sequence, result);
        queue.addLast(answered);
        model.put(key, answered);
    }

    private void removeFirst() {
        if (!model.isEmpty()) {
            assertThat(queue.firstMillis())
                    .isEqualTo(model.pollFirstEntry().getValue().atMillis());
            queue.removeFirst();
        }
    }

    private void assertSameAsModel() {
        assertThat(queue.snapshot()).containsExactlyElementsOf(model.values());
        assertThat(queue.size()).isEqualTo(model.size());
        assertThat(queue.parts())
                .isEqualTo(model.values().stream()
                        .mapToLong(answered -> answered.result().parts())
                        .sum());
        assertThat(queue.keyChars())
                .isEqualTo(model.keySet().stream()
                        .mapToLong(key -> (key.principal() + key.key()).length())
                        .sum());
    }
}
