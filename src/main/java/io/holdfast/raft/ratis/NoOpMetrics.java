package io.holdfast.raft.ratis;

import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.util.TimeDuration;

/**
 * No-op metrics for Ratis, which finds them as a service (which is why the registries are public). Nothing reads
 * Ratis' own metrics, and a dozen samples for each entry cost a few percent of CPU time. The actuator package provides
 * the useful metrics.
 */
final class NoOpMetrics {

    private record Registry(MetricRegistryInfo info) implements RatisMetricRegistry {

        @Override
        public Timekeeper timer(String name) {
            return () -> () -> 0;
        }

        @Override
        public LongCounter counter(String name) {
            return new Counter(new LongAdder());
        }

        @Override
        public boolean remove(String name) {
            return false;
        }

        @Override
        public <T> void gauge(String name, Supplier<Supplier<T>> value) {
            // never read
        }

        @Override
        public MetricRegistryInfo getMetricRegistryInfo() {
            return info;
        }
    }

    /** A working counter, because Ratis may read it. */
    private record Counter(LongAdder count) implements LongCounter {

        @Override
        public void inc(long n) {
            count.add(n);
        }

        @Override
        public void dec(long n) {
            count.add(-n);
        }

        @Override
        public long getCount() {
            return count.sum();
        }
    }

    /** The registries that Ratis finds. */
    public static final class Registries extends MetricRegistries {

        @Override
        public void clear() {
            // nothing to release
        }

        @Override
        public RatisMetricRegistry create(MetricRegistryInfo info) {
            return new Registry(info);
        }

        @Override
        public boolean remove(MetricRegistryInfo info) {
            return true;
        }

        @Override
        public Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
            return Optional.empty();
        }

        @Override
        public Set<MetricRegistryInfo> getMetricRegistryInfos() {
            return Set.of();
        }

        @Override
        public Collection<RatisMetricRegistry> getMetricRegistries() {
            return Set.of();
        }

        @Override
        public void addReporterRegistration(
                Consumer<RatisMetricRegistry> reporter, Consumer<RatisMetricRegistry> stopReporter) {
            // nothing to report
        }

        @Override
        public void enableJmxReporter() {
            // nothing to report
        }

        @Override
        public void enableConsoleReporter(TimeDuration rate) {
            // nothing to report
        }
    }

    private NoOpMetrics() {}
}
