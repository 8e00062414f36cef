package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.config.ConsensusProperties;
import io.holdfast.raft.ratis.RatisSettings;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class RatisSettingsTest {

    /**
     * The wait is short in a multi-node cluster, because the same setting delays the next candidacy of a leader that
     * lost its followers.
     */
    @ParameterizedTest
    @CsvSource({"true, 10000", "false, 1000"})
    void aSingleNodeKeepsLeadershipAfterAPauseOfSeveralSeconds(boolean alone, long millis) {
        var place = new RatisSettings.Place(
                Path.of("unused"), 1 << 20, Runtime.getRuntime().maxMemory(), alone);

        var settings = RatisSettings.properties(LocalCluster.SMALL, place);

        assertThat(RaftServerConfigKeys.LeaderElection.leaderStepDownWaitTime(settings)
                        .toLong(TimeUnit.MILLISECONDS))
                .isEqualTo(millis);
    }

    @Test
    void aLeaderToleratesPausesUpToTheElectionTimeout() {
        var configured = Map.of("raft.election-timeout-min", "5s", "raft.election-timeout-max", "8s");
        var tuning = new Binder(new MapConfigurationPropertySource(configured))
                .bindOrCreate("raft", ConsensusProperties.class);

        var settings = RatisSettings.properties(
                tuning,
                new RatisSettings.Place(
                        Path.of("unused"), 1 << 20, Runtime.getRuntime().maxMemory(), false));

        assertThat(RaftServerConfigKeys.LeaderElection.leaderStepDownWaitTime(settings)
                        .toLong(TimeUnit.SECONDS))
                .isEqualTo(5);
    }

    @Test
    void ratisPurgesNothingByItself() {
        var place = new RatisSettings.Place(
                Path.of("unused"), 1 << 20, Runtime.getRuntime().maxMemory(), false);

        var settings = RatisSettings.properties(LocalCluster.SMALL, place);

        assertThat(RaftServerConfigKeys.Snapshot.autoTriggerThreshold(settings)).isEqualTo(Long.MAX_VALUE);
        assertThat(RaftServerConfigKeys.Log.purgeGap(settings)).isEqualTo(1);
    }

    @Test
    void everyEntryIsForcedToDiskBeforeItIsAcknowledged() {
        var place = new RatisSettings.Place(
                Path.of("unused"), 1 << 20, Runtime.getRuntime().maxMemory(), false);

        var settings = RatisSettings.properties(LocalCluster.SMALL, place);

        assertThat(RaftServerConfigKeys.Log.useMemory(settings)).isFalse();
        assertThat(RaftServerConfigKeys.Log.unsafeFlushEnabled(settings)).isFalse();
        assertThat(RaftServerConfigKeys.Log.asyncFlushEnabled(settings)).isFalse();
    }
}
