package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The loads must notice a system that breaks its guarantees. */
class ClientLoadsTest {

    private static final Cluster NO_SERVERS = new Cluster("", List.of(), List.of());
    private static final int OPERATIONS = 1_000;

    @Test
    void everydayLoadIsPaced() throws Exception {
        var load = new ClientLoads(new FakeSystem(false), NO_SERVERS).everydayLocks();

        assertThat(load.run(1, Duration.ZERO, Duration.ofMillis(500)).operations())
                .isLessThanOrEqualTo(11);
    }

    @Test
    void aCorrectSystemPasses() throws Exception {
        var system = new FakeSystem(false);

        system.run(new ClientLoads(system, NO_SERVERS).locks(true));
        assertThat(system.version).hasPositiveValue();
        system.run(new ClientLoads(system, NO_SERVERS).cache(10, true));
    }

    @Test
    void aFleetSpreadsItsThreadsOverAllInstances() throws IOException {
        var instances = List.of(new FakeSystem(false), new FakeSystem(false));
        try (var fleet = Fleet.connect(settings -> instances.get(settings.instance()), List.of(), 2)) {
            for (int thread = 0; thread < 4; thread++) {
                fleet.mutex("lock", thread).acquire();
            }
        }
        assertThat(instances)
                .allSatisfy(instance -> assertThat(instance.version).hasValue(2));
    }

    @Test
    void aRepeatedTokenFailsTheRun() {
        var system = new FakeSystem(true);

        assertThatIOException()
                .isThrownBy(() -> system.run(new ClientLoads(system, NO_SERVERS).locks(true)))
                .withMessageContaining("out of order");
    }

    @Test
    void aStaleReadFailsTheRun() {
        var system = new FakeSystem(true);

        assertThatIOException()
                .isThrownBy(() -> system.run(new ClientLoads(system, NO_SERVERS).cache(10, true)))
                .withMessageContaining("stale read");
    }

    /** Has one version for everything. If it is broken, grants and reads always report the first one. */
    private static final class FakeSystem implements Driver, Driver.Mutex, Driver.Cache {

        private final boolean isBroken;
        private final AtomicLong version = new AtomicLong();
        private byte[] value = {};

        FakeSystem(boolean isBroken) {
            this.isBroken = isBroken;
        }

        /** Repeats short runs until enough operations have completed, however slow the machine is. */
        void run(Comparison.Load load) throws IOException, InterruptedException {
            for (long done = 0; done < OPERATIONS; ) {
                done += load.run(1, Duration.ZERO, Duration.ofMillis(50)).operations();
            }
        }

        @Override
        public Mutex mutex(String name, int thread) {
            return this;
        }

        @Override
        public Cache cache(boolean copies, int thread) {
            return this;
        }

        @Override
        public long acquire() {
            return isBroken ? 0 : version.incrementAndGet();
        }

        @Override
        public void release() {}

        @Override
        public void fill(List<String> keys, byte[] value) {
            this.value = value;
        }

        @Override
        public Entry get(String key) {
            return new Entry(value.length, isBroken ? 0 : version.get());
        }

        @Override
        public long put(String key, byte[] value) {
            return version.incrementAndGet();
        }

        @Override
        public void close() {}
    }
}
