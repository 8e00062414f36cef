package io.holdfast.raft.membership;

import static io.holdfast.raft.membership.DiskVerdict.TOLERANCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

import io.holdfast.raft.membership.DiskVerdict.Confirmed;
import io.holdfast.raft.membership.DiskVerdict.Outdated;
import io.holdfast.raft.membership.DiskVerdict.Unconfirmed;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The node under examination is n2. */
class DiskVerdictTest {

    private static final List<String> THREE = List.of("n3", "n1");
    private static final List<String> FIVE = List.of("n1", "n3", "n4", "n5");
    private static final Confirmed CONFIRMED = new Confirmed();

    static Stream<Arguments> verdicts() {
        return Stream.of(
                argumentSet("single node", 0, Map.of(), List.of(), CONFIRMED),
                argumentSet("no response", 100, Map.of(), THREE, awaiting("n1", "n3")),
                argumentSet("a peer kept running", 100, Map.of("n3", 100L), THREE, CONFIRMED),
                argumentSet("stopped together", 100, Map.of("n3", 100L - TOLERANCE), THREE, CONFIRMED),
                argumentSet("the peer stopped earlier", 100, Map.of("n3", 99L - TOLERANCE), THREE, awaiting("n1")),
                argumentSet("the peer has a new disk", 100, Map.of("n3", 0L), THREE, awaiting("n1")),
                argumentSet("all respond", 100, Map.of("n1", 0L, "n3", 10L), THREE, CONFIRMED),
                argumentSet("an edge node confirms", 100, Map.of("e1", 100L), THREE, CONFIRMED),
                argumentSet("an edge node replaces no member", 100, Map.of("e1", 0L, "n3", 0L), THREE, awaiting("n1")),
                argumentSet("one of several confirms", 100, Map.of("n3", 10L, "n4", 99L), FIVE, CONFIRMED),
                argumentSet("a majority cannot tell", 100, Map.of("n3", 9L, "n4", 9L), FIVE, awaiting("n1", "n5")),
                argumentSet("heard later", 100, Map.of("n3", 101L), THREE, outdated("n3", 2)),
                argumentSet("evidence prevails", 100, Map.of("n1", 110L, "n3", 100L), THREE, outdated("n1", 20)),
                argumentSet("first start after an upgrade", 0, Map.of("n3", 0L), THREE, CONFIRMED),
                argumentSet("no counter, no response", 0, Map.of(), THREE, awaiting("n1", "n3")),
                argumentSet("copy from before an upgrade", 0, Map.of("n3", 30L), THREE, outdated("n3", 60)),
                argumentSet("copy from before the growth", 0, Map.of("n3", 30L), List.of(), outdated("n3", 60)));
    }

    @ParameterizedTest
    @MethodSource("verdicts")
    void countersDetermineTheVerdict(long own, Map<String, Long> heard, List<String> members, DiskVerdict expected) {
        assertThat(DiskVerdict.of(own, heard, members)).isEqualTo(expected);
    }

    /**
     * Covers every step at which n3 stops and n2 is copied, before n1 and n2 stop at the last one. A stored counter
     * trails by up to two steps.
     */
    @Test
    void olderCopyIsConfirmedOnlyIfItWasMadeAsItsPartnerStopped() {
        long end = 40;
        for (long partnerEnd = 2; partnerEnd <= end; partnerEnd++) {
            for (long lag = 0; lag <= 2; lag++) {
                long heard = partnerEnd - lag;
                for (long copy = 0; copy < end - lag; copy++) {
                    if (copy < partnerEnd - 2 || copy > partnerEnd + TOLERANCE) {
                        assertThat(DiskVerdict.of(copy, Map.of("n3", heard), THREE))
                                .isNotEqualTo(CONFIRMED);
                    }
                    assertThat(DiskVerdict.of(copy, Map.of("n1", end - lag, "n3", heard), THREE))
                            .isInstanceOf(Outdated.class);
                }
                assertThat(DiskVerdict.of(end, Map.of("n1", end - lag), THREE)).isEqualTo(CONFIRMED);
                assertThat(DiskVerdict.of(end, Map.of("n3", heard), THREE)).isNotInstanceOf(Outdated.class);
            }
        }
    }

    private static Unconfirmed awaiting(String... nodes) {
        return new Unconfirmed(List.of(nodes));
    }

    private static Outdated outdated(String witness, int seconds) {
        return new Outdated(witness, Duration.ofSeconds(seconds));
    }
}
