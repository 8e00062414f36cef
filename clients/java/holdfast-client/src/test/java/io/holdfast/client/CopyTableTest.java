package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.holdfast.client.CopyTable.Key;
import io.holdfast.client.CopyTable.Moment;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CopyTableTest {

    private static final Key A = new Key("users", "a");
    private static final CacheLookup VALUE = new CacheLookup(
            Optional.of(new CacheEntry(new Content("x/y", new byte[700]), 1, false)), Optional.empty(), false);

    private final Moment past = Moment.now();
    private final Moment future = past.plusMillis(3_600_000);
    private final CopyAdmission admission = new CopyAdmission();
    private final CopyTable table = new CopyTable("lease", "n1", future, 10_500);

    private void read(Key key, Moment until) {
        table.beginRead(key, this);
        table.keep(key, this, VALUE, until, admission);
    }

    @Test
    void copyIsReadableOnlyWhileItAndTheLeaseLast() {
        read(A, past);
        assertNull(table.get(A));
        read(A, future);
        assertNotNull(table.get(A));
        table.renew(past);
        assertNull(table.get(A));
        table.renew(future);
        assertNotNull(table.get(A));
        table.close();
        table.renew(future);
        assertNull(table.get(A));
    }

    @Test
    void leaseEndsByEitherClock() {
        read(A, future);
        table.renew(new Moment(future.nanos(), past.wallMillis() - 1_000));
        assertNull(table.get(A), "after a suspension");
        table.renew(new Moment(past.nanos(), future.wallMillis()));
        assertNull(table.get(A), "after the wall clock was set back");
    }

    @Test
    void overtakenReadIsNotKeptEvenIfAnotherHasBegun() {
        table.beginRead(A, "early");
        table.invalidate(A);
        table.beginRead(A, "late");
        table.keep(A, "early", VALUE, future, admission);
        assertNull(table.get(A));

        table.invalidateCache("users");
        table.keep(A, "late", VALUE, future, admission);
        assertNull(table.get(A));
    }

    @Test
    void invalidationOfACacheSparesOthers() {
        var other = new Key("orders", "a");
        read(A, future);
        read(other, future);

        table.invalidateCache("users");

        assertNull(table.get(A));
        assertNotNull(table.get(other));
    }

    @Test
    void memoryIsBoundedAndACopyInUseOutlastsUnreadOnes() {
        read(A, future);
        for (int i = 0; i < 100; i++) {
            assertNotNull(table.get(A));
            read(new Key("users", "k" + i), future);
        }

        assertEquals(
                9,
                IntStream.range(0, 100)
                        .filter(i -> table.get(new Key("users", "k" + i)) != null)
                        .count());
    }
}
