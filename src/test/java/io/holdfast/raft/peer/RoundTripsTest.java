package io.holdfast.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RoundTripsTest {

    private final RoundTrips roundTrips = new RoundTrips();

    private void record(String address, long millis, int times) {
        for (int i = 0; i < times; i++) {
            roundTrips.record(address, Duration.ofMillis(millis));
        }
    }

    @Test
    void slowPingsOfAColdOrBusyNodeDoNotMakeALinkLong() {
        record("a", 900, RoundTrips.SAMPLES_MIN - 1);
        assertThat(roundTrips.hasLongLinks()).isFalse();

        record("a", 9, 1);
        record("a", 900, RoundTrips.SAMPLES_KEPT - 1);
        assertThat(roundTrips.hasLongLinks()).isFalse();
        assertThat(roundTrips.timeoutMillis("a", 1)).isEqualTo(1);
    }

    @Test
    void timeoutsFollowALinkThatStaysSlow() {
        record("a", 1, 1);
        record("a", 250, RoundTrips.SAMPLES_KEPT);
        assertThat(roundTrips.timeoutMillis("a", 300)).isEqualTo(1_000);
        assertThat(roundTrips.timeoutMillis("a", 2_000)).isEqualTo(2_000);
        assertThat(roundTrips.timeoutMillis("b", 300)).isEqualTo(300);

        roundTrips.retain(Set.of("b"));
        assertThat(roundTrips.hasLongLinks()).isFalse();
    }

    @Test
    void theNearestRespondingMembersFormTheMajority() {
        record("near", 1, RoundTrips.SAMPLES_MIN);
        record("far", 80, RoundTrips.SAMPLES_MIN);
        record("farther", 200, RoundTrips.SAMPLES_MIN);

        assertThat(roundTrips.toMajority(List.of(), 1)).isZero();
        assertThat(roundTrips.toMajority(List.of("far", "near"), 3)).isZero();
        assertThat(roundTrips.toMajority(List.of("far"), 3)).hasMillis(80);
        assertThat(roundTrips.toMajority(List.of("farther", "far", "near"), 5)).hasMillis(80);
    }
}
