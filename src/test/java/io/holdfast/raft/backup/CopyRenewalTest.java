package io.holdfast.raft.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CopyRenewalTest {

    /** Transferring one group may take longer than the idle timeout of the snapshot copies. */
    @Test
    void copiesAreRenewedBeforeTheyExpire() {
        var nanos = new AtomicLong();
        var renewed = new AtomicInteger();
        var renewal = new CopyRenewal(renewed::incrementAndGet, nanos::get);

        long part = CopyRenewal.PERIOD.toNanos() / 10;
        for (int i = 0; i < 100; i++) {
            nanos.addAndGet(part);
            renewal.renewIfDue();
        }

        assertThat(renewed).hasValue(10);
        assertThat(CopyRenewal.PERIOD.multipliedBy(2)).isLessThan(SnapshotCopies.IDLE);
    }
}
