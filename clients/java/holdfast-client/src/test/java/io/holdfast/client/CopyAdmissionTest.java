package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.CopyTable.Key;
import io.holdfast.client.CopyTable.Moment;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CopyAdmissionTest {

    private static final CacheLookup VALUE = new CacheLookup(Optional.empty(), Optional.empty(), false);

    private final Moment future = Moment.now().plusMillis(3_600_000);
    private final CopyAdmission admission = new CopyAdmission();
    private final CopyTable table = new CopyTable("lease", "n1", future, Long.MAX_VALUE);
    private final Map<String, Long> versions = new HashMap<>();
    private int requests;
    private int copies;

    private void read(String name, int times) {
        var key = new Key("users", name);
        for (int i = 0; i < times; i++) {
            if (table.get(key) == null) {
                requests++;
                if (admission.admits(name)) {
                    copies++;
                    table.beginRead(key, this);
                    table.keep(key, this, VALUE, future, admission);
                }
                admission.recordRead(name, versions.getOrDefault(name, 0L));
            }
        }
    }

    private void write(String name) {
        versions.merge(name, 1L, Long::sum);
        table.invalidate(new Key("users", name));
    }

    private void alternate(String name, int readsPerWrite, int writes) {
        for (int i = 0; i < writes; i++) {
            read(name, readsPerWrite);
            write(name);
        }
    }

    /** Runs one of 16 clients that share 10,000 skewed keys, and returns the share of its requests that take a copy. */
    private double runInFleet(int writePercent) {
        var random = new Random(writePercent);
        requests = 0;
        copies = 0;
        for (int i = 0; i < 400_000; i++) {
            var name = "k" + (int) Math.pow(10_000, random.nextDouble());
            if (random.nextInt(100) < writePercent) {
                write(name);
            } else if (i % 16 == 0) {
                read(name, 1);
            }
        }
        return (double) copies / requests;
    }

    private void suspendCache() {
        for (int i = 0; i < 100; i++) {
            alternate("k" + i, 1, 2);
        }
        assertFalse(admission.admits("other"));
    }

    @Test
    void eightUnreadCopiesSuspendOnlyTheirEntry() {
        alternate("counter", 1, 1_000);

        assertEquals(8, copies);
        assertTrue(admission.admits("other"));
    }

    @Test
    void copiesNeedThreeHitsToPayOff() {
        alternate("two hits", 3, 100);
        alternate("three hits", 4, 100);

        assertFalse(admission.admits("two hits"));
        assertTrue(admission.admits("three hits"));
    }

    @Test
    void suspendedEntryGetsACopyWhenItStopsChanging() {
        alternate("counter", 1, 1_000);
        requests = 0;

        read("counter", 1_000);

        assertEquals(9, requests);
    }

    @Test
    void stableEntryGetsACopyInASuspendedCache() {
        suspendCache();
        requests = 0;

        read("settings", 1_000);

        assertEquals(6, requests);
    }

    @Test
    void scanWithoutChangesResumesTheCacheAndEvictsOldBalances() {
        alternate("counter", 1, 1_000);
        suspendCache();

        for (int i = 0; i < CopyAdmission.ENTRIES_MAX; i++) {
            read("scanned" + i, 1);
        }

        assertTrue(admission.admits("other"));
        assertTrue(admission.admits("counter"));
    }

    @Test
    void fleetTakesCopiesOnlyWhileWritesAreRare() {
        assertEquals(1, runInFleet(1), 0.02);
        assertEquals(0, runInFleet(10), 0.05);
        assertEquals(1, runInFleet(1), 0.25);
    }
}
