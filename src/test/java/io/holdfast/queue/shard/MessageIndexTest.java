package io.holdfast.queue.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.util.ArrayList;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

@Randomized
@Concurrent
class MessageIndexTest {

    private static final int STEPS = 20_000;

    /** Fills many blocks, and then removes enough rows for blocks to be merged. */
    @Test
    void lookupsMatchASortedMap() {
        Seeds.count(5).soak(500).forEach(seed -> {
            var seededRandom = new SeededRandom(seed);
            var slab = new MessageSlab();
            var index = new MessageIndex(slab);
            var rows = new TreeMap<Long, Integer>();
            long number = 0;
            for (int i = 0; i < STEPS; i++) {
                if (seededRandom.percent(i < STEPS / 3 ? 80 : 30)) {
                    number += 1 + seededRandom.below(3);
                    int row = slab.take(number);
                    index.append(row);
                    rows.put(number, row);
                } else if (!rows.isEmpty()) {
                    remove(seededRandom, number, slab, index, rows);
                }
                check(seededRandom.between(-1, number + 2), index, rows);
            }
        });
    }

    /** Inserts rows in random order, as happens when paged-out messages are loaded again. */
    @Test
    void rowsCanBeInsertedBetweenOthers() {
        Seeds.count(5).soak(500).forEach(seed -> {
            var seededRandom = new SeededRandom(seed);
            var slab = new MessageSlab();
            var index = new MessageIndex(slab);
            var rows = new TreeMap<Long, Integer>();
            int last = slab.take(STEPS);
            index.append(last);
            rows.put((long) STEPS, last);
            for (int i = 0; i < STEPS; i++) {
                long number = seededRandom.between(1, STEPS);
                if (!rows.containsKey(number)) {
                    int row = slab.take(number);
                    index.insert(row);
                    rows.put(number, row);
                } else if (seededRandom.percent(50)) {
                    remove(seededRandom, STEPS, slab, index, rows);
                }
                check(seededRandom.between(-1, STEPS + 2), index, rows);
            }
        });
    }

    /**
     * Simulates consuming a long backlog: rows are removed at the head, pages are loaded one by one, and new messages
     * are appended.
     */
    @Test
    void pagesCanBeInsertedAfterTheFrontWasRemoved() {
        var slab = new MessageSlab();
        var index = new MessageIndex(slab);
        var rows = new TreeMap<Long, Integer>();
        long page = 4_096;
        int pages = 50;
        for (long number = 1; number <= page; number++) {
            rows.put(number, slab.take(number));
            index.append(rows.get(number));
        }
        long last = pages * page;
        rows.put(last, slab.take(last));
        index.append(rows.get(last));
        for (long number = page + 1; number < last; number++) {
            rows.put(number, slab.take(number));
            index.insert(rows.get(number));
            long gone = number - page;
            index.remove(gone);
            slab.free(rows.remove(gone));
            check(number, index, rows);
        }
    }

    private static void remove(
            SeededRandom seededRandom, long number, MessageSlab slab, MessageIndex index, TreeMap<Long, Integer> rows) {
        var found = seededRandom.percent(50) ? rows.firstEntry() : rows.ceilingEntry(seededRandom.between(0, number));
        if (found != null) {
            index.remove(found.getKey());
            slab.free(found.getValue());
            rows.remove(found.getKey());
        }
    }

    private static void check(long number, MessageIndex index, TreeMap<Long, Integer> rows) {
        var floor = rows.floorEntry(number);
        var higher = rows.higherEntry(number);
        assertThat(index.find(number)).isEqualTo(rows.getOrDefault(number, MessageSlab.NONE));
        assertThat(index.floor(number)).isEqualTo(floor == null ? MessageSlab.NONE : floor.getValue());
        assertThat(index.higher(number)).isEqualTo(higher == null ? MessageSlab.NONE : higher.getValue());
    }

    @Test
    void freedRowsAreReused() {
        var slab = new MessageSlab();
        var rows = new ArrayList<Integer>();
        for (int round = 0; round < 10; round++) {
            for (int i = 1; i <= 10_000; i++) {
                rows.add(slab.take(i));
            }
            rows.forEach(slab::free);
            rows.clear();
        }

        assertThat(slab.used()).isZero();
        assertThat(slab.room()).isLessThan(1_000);
    }
}
