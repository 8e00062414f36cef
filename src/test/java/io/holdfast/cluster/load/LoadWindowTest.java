package io.holdfast.cluster.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cluster.load.NodeLoad.Resource;
import io.holdfast.core.Command;
import io.holdfast.core.ResourceCounter.Kind;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoadWindowTest {

    private static final String GROUP = "data-0";
    private static final CacheName USERS = new CacheName("users");
    private static final Command DELETE = new CacheCommand.Delete(new CacheKey(USERS, "alice"), Command.ANY_VERSION);
    private static final Resource ALICE = new Resource(Kind.WRITTEN_KEY, "users", "alice");

    private final GroupMeter meter = new GroupMeter();
    private final LoadWindow window = new LoadWindow(0);
    private long now;

    private void run(int seconds, int writesPerSecond, long waitMillis) {
        for (int second = 0; second < seconds; second++) {
            IntStream.range(0, writesPerSecond).forEach(_ -> meter.countWrite(DELETE, 100, waitMillis * 1_000_000));
            meter.countRead();
            now += 1_000;
            window.tick(now, Map.of(GROUP, meter));
        }
    }

    private LoadReport report() {
        return LoadReport.of(List.of(GROUP), List.of(window.load("n1", Map.of(GROUP, 1L))), Map.of());
    }

    @Test
    void ratesCoverTheLastMinute() {
        assertThat(report().groups().getFirst().requestsPerSecond()).isZero();
        run(60, 50, 1);
        run(60, 10, 2);

        assertThat(report().groups()).containsExactly(new LoadReport.GroupLoad(GROUP, "n1", 10, 1, 1_000, 2, 0));
        assertThat(report().resources()).isEqualTo(Map.of(ALICE, 10.0));

        run(60, 0, 0);
        assertThat(report().resources()).isEmpty();
    }

    @Test
    void saturationLastsUntilWritesStopWaiting() {
        run(600, 1, LoadWindow.SATURATED_WAIT_MILLIS);
        assertThat(report().groups().getFirst().saturatedMillis()).isEqualTo(600_000);

        run(5, 1, LoadWindow.SATURATED_WAIT_MILLIS - 1);
        assertThat(report().groups().getFirst().saturatedMillis()).isZero();
    }

    @Test
    void countsOfAllNodesAreSummedAndTheLatestLeaderIsNamed() {
        run(10, 10, 0);
        var nodes = List.of(window.load("n1", Map.of(GROUP, 3L)), window.load("n2", Map.of(GROUP, 2L)));

        var report = LoadReport.of(List.of(GROUP, "data-1"), nodes, Map.of());

        assertThat(report.groups()).map(LoadReport.GroupLoad::leader).containsExactly("n1", null);
        assertThat(report.groups()).map(LoadReport.GroupLoad::writesPerSecond).containsExactly(20.0, 0.0);
        assertThat(report.resources()).isEqualTo(Map.of(ALICE, 20.0));
    }

    /** The tolerance is about eight standard deviations. */
    @Test
    void samplingFindsAHotKeyAmongManyInLittleMemory() {
        var sampler = new ResourceSampler();
        for (int i = 0; i < 1_000_000; i++) {
            sampler.count(Kind.WRITTEN_KEY, USERS, i % 4 == 0 ? "alice" : "cold" + i);
        }

        var counts = sampler.drain();

        assertThat(counts).hasSizeLessThan(6_000);
        assertThat(ResourceSampler.busiest(counts, 20).keySet()).hasSize(20).startsWith(ALICE);
        assertThat(counts.get(ALICE)).isBetween(150_000L, 350_000L);
    }
}
