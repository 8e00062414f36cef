package io.holdfast.queue.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.KeyValueStore;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.util.ArrayDeque;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@Randomized
@Concurrent
class DeduplicationTest {

    private static final int STEPS = 20_000;
    private static final int WINDOW = 3_000;

    private record Entry(String id, long number, long at) {}

    @Test
    void lookupsMatchAReferenceList() {
        Seeds.count(1).thorough(2).soak(500).forEach(seed -> {
            var seededRandom = new SeededRandom(seed);
            var storage = new ShardStorage(new InMemoryKeyValueStore(), 7);
            var ids = new Deduplication(storage);
            var naive = new ArrayDeque<Entry>();
            for (int now = 0; now < STEPS; now++) {
                var id = "id" + seededRandom.below(WINDOW * 2);
                ids.forget(now - WINDOW);
                for (int i = 0; i < 100 && !naive.isEmpty() && naive.getFirst().at() <= now - WINDOW; i++) {
                    naive.removeFirst();
                }
                long expected = find(naive, id, now - WINDOW);
                long position = ids.find(id, now - WINDOW);
                assertThat(position < 0 ? -1 : ids.number(position)).isEqualTo(expected);
                if (expected < 0 && !seededRandom.percent(20)) {
                    ids.add(id, now + 1, now, now);
                    naive.add(new Entry(id, now + 1, now));
                }
                if (seededRandom.below(2_000) == 0) {
                    ids = new Deduplication(storage);
                    ids.load();
                }
                assertThat(ids.size()).isEqualTo(naive.size());
            }
        });
    }

    /** Ids expire on nearly every send, and that many range deletions would slow down every read. */
    @Test
    void expiredIdsAreRemovedOneByOne() {
        var store = new StoreWithoutRanges(new InMemoryKeyValueStore());
        var ids = new Deduplication(new ShardStorage(store, 7));
        for (int i = 0; i < 5; i++) {
            ids.add("id" + i, 10 + 2 * i, 0, i);
        }

        ids.forget(2);

        var loaded = new Deduplication(new ShardStorage(store, 7));
        loaded.load();
        assertThat(loaded.size()).isEqualTo(2);
        assertThat(loaded.number(loaded.find("id3", -1))).isEqualTo(16);
    }

    private record StoreWithoutRanges(KeyValueStore rows) implements KeyValueStore {

        @Override
        public void put(byte[] key, byte[] value) {
            rows.put(key, value);
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            return rows.get(key);
        }

        @Override
        public void remove(byte[] key) {
            rows.remove(key);
        }

        @Override
        public void removeRange(byte[] from, byte[] to) {
            throw new AssertionError("a range was removed");
        }

        @Override
        public void scan(byte[] from, byte[] to, BiPredicate<byte[], byte[]> goesOn) {
            rows.scan(from, to, goesOn);
        }
    }

    private static long find(ArrayDeque<Entry> naive, String id, long since) {
        return naive.reversed().stream()
                .filter(entry -> entry.id().equals(id) && entry.at() > since)
                .mapToLong(Entry::number)
                .findFirst()
                .orElse(-1);
    }
}
