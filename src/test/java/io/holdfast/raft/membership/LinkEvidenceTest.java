package io.holdfast.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LinkEvidenceTest {

    private final LinkEvidence evidence = new LinkEvidence();

    /** So long ago that no call waits. */
    private final long since = System.nanoTime() - LinkEvidence.TIMEOUT.toNanos();

    @Test
    void aPeerCountsOnceGreetingsHavePassedInBothDirections() {
        evidence.answered("n2", since + 1);
        evidence.greeted("n3", since + 1);
        assertThat(hasMajority("n1", "n2", "n3")).isFalse();

        evidence.greeted("n2", since + 2);
        assertThat(hasMajority("n1", "n2", "n3")).isTrue();
        assertThat(hasMajority("n1", "n2", "n3", "n4")).isFalse();
    }

    @Test
    void earlierGreetingsDoNotCount() {
        evidence.answered("n2", since - 1);
        evidence.greeted("n2", since + 1);
        evidence.answered("n3", since + 1);
        evidence.greeted("n3", since - 1);

        assertThat(hasMajority("n1", "n2", "n3")).isFalse();
    }

    @Test
    void aSoleMemberNeedsNoGreeting() {
        assertThat(hasMajority("n1")).isTrue();
    }

    private boolean hasMajority(String... peers) {
        return evidence.awaitMajority("n1", List.of(peers), since);
    }
}
