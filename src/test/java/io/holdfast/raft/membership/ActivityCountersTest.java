package io.holdfast.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.disk.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ActivityCountersTest {

    private static final Predicate<String> NONE_REMOVED = _ -> false;

    @TempDir
    private Path dataDir;

    private ActivityCounters start() {
        return startIn("cluster");
    }

    private ActivityCounters startIn(String clusterId) {
        return new ActivityCounters(dataDir, () -> new Identity("n1", "birth", "n1", clusterId, 1, Map.of()));
    }

    private Path file() {
        return dataDir.resolve("activity-counters");
    }

    @Test
    void countersSurviveARestart() {
        var counters = start();
        counters.tick(true, NONE_REMOVED);
        counters.tick(true, NONE_REMOVED);
        counters.heard("n2", 7);
        counters.tick(false, NONE_REMOVED);

        var restarted = start();

        assertThat(restarted.of("n1")).isEqualTo(2);
        assertThat(restarted.of("n2")).isEqualTo(7);
    }

    @Test
    void restartedNodeAnnouncesNothingUntilItIsActive() {
        start().tick(true, NONE_REMOVED);
        var restarted = start();

        restarted.heard("n2", 7);
        restarted.tick(false, NONE_REMOVED);
        assertThat(restarted.announced()).isZero();

        restarted.tick(true, NONE_REMOVED);
        assertThat(restarted.announced()).isEqualTo(2);
    }

    @Test
    void counterThatCannotBeStoredIsNotAnnounced() throws IOException {
        var counters = start();
        counters.tick(true, NONE_REMOVED);
        var obstacle = Files.createDirectory(dataDir.resolve("activity-counters.tmp"));

        counters.tick(true, NONE_REMOVED);
        assertThat(counters.announced()).isEqualTo(1);

        Files.delete(obstacle);
        counters.tick(true, NONE_REMOVED);
        assertThat(counters.announced()).isEqualTo(2);
    }

    @Test
    void latestAnnouncementCountsEvenIfItIsLower() {
        var counters = start();
        counters.heard("n2", 7);

        counters.heard("n2", 0);
        assertThat(counters.of("n2")).isEqualTo(7);

        counters.heard("n2", 3);
        assertThat(counters.of("n2")).isEqualTo(3);
    }

    @Test
    void counterBelongsToOnePeerOfOneCluster() {
        var counters = start();
        counters.heard("n2", 7);
        counters.tick(true, NONE_REMOVED);

        assertThat(counters.of("n2.0badcafe")).isZero();
        assertThat(startIn("restored").of("n2")).isZero();
    }

    @Test
    void replacedAndRemovedPeersAreForgotten() {
        var counters = start();
        counters.heard("n2", 7);
        counters.heard("n2.0badcafe", 1);
        counters.heard("n3", 7);

        counters.tick(false, "n3"::equals);

        assertThat(file()).hasContent("cluster\nn2.0badcafe/1");
    }

    @Test
    void inactiveNodeWritesNothing() {
        start().tick(false, NONE_REMOVED);

        assertThat(dataDir).isEmptyDirectory();
    }

    @Test
    void damagedFileCountsAsMissing() throws IOException {
        Files.writeString(file(), "cluster\nn2/7\nn1/x\n");

        assertThat(start().of("n2")).isZero();
    }
}
