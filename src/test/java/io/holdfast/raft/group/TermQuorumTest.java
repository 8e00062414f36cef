package io.holdfast.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.peer.PeerResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class TermQuorumTest {

    private static final List<String> THREE = List.of("n1", "n2", "n3");
    private static final List<String> NONE = List.of();

    @Test
    void oneOfOneIsAMajority() throws Exception {
        assertThat(new TermQuorum(4, List.of(List.of("n1"), NONE), "n1").await(0))
                .isTrue();
    }

    @Test
    void oneOfThreeIsNotAMajority() throws Exception {
        assertThat(new TermQuorum(4, List.of(THREE, NONE), "n1").await(1)).isFalse();
    }

    @Test
    void twoOfThreeInTheSameTermAreAMajority() throws Exception {
        var termQuorum = new TermQuorum(4, List.of(THREE, NONE), "n1");
        termQuorum.count(new PeerResponse.Term("n3", 4));

        assertThat(termQuorum.await(0)).isTrue();
    }

    @Test
    void twoOfFiveAreNotAMajority() {
        var termQuorum = new TermQuorum(4, List.of(List.of("n1", "n2", "n3", "n4", "n5"), NONE), "n1");
        termQuorum.count(new PeerResponse.Term("n3", 4));

        assertThat(termQuorum.areEnough()).isFalse();
    }

    @Test
    void votersInOtherTermsDoNotMakeAMajority() {
        var earlier = new TermQuorum(4, List.of(THREE, NONE), "n1");
        earlier.count(new PeerResponse.Term("n3", 3));
        var later = new TermQuorum(4, List.of(THREE, NONE), "n1");
        later.count(new PeerResponse.Term("n3", 5));

        assertThat(List.of(earlier.areEnough(), later.areEnough())).containsOnly(false);
    }

    @Test
    void theSameVoterCountsOnce() throws Exception {
        var termQuorum = new TermQuorum(4, List.of(List.of("n1", "n2", "n3", "n4", "n5"), NONE), "n1");
        termQuorum.count(new PeerResponse.Term("n3", 4));
        termQuorum.count(new PeerResponse.Term("n3", 4));

        assertThat(termQuorum.await(1)).isFalse();
    }

    @Test
    void aHigherTermDeposesTheLeaderImmediately() throws Exception {
        var termQuorum = new TermQuorum(4, List.of(THREE, NONE), "n1");
        termQuorum.count(new PeerResponse.Term("n2", 5));
        termQuorum.count(new PeerResponse.Term("n3", 4));

        assertThat(termQuorum.await(0)).isFalse();
    }

    @Test
    void aLowerTermDoesNotCount() throws Exception {
        var termQuorum = new TermQuorum(4, List.of(THREE, NONE), "n1");
        termQuorum.count(new PeerResponse.Term("n2", 3));

        assertThat(termQuorum.await(1)).isFalse();
    }

    @Test
    void aPeerOutsideTheConfigurationsDoesNotCount() throws Exception {
        var termQuorum = new TermQuorum(4, List.of(THREE, NONE), "n1");
        termQuorum.count(new PeerResponse.Term("n2.0badcafe", 4));

        assertThat(termQuorum.await(1)).isFalse();
    }

    @Test
    void whileMembersChangeBothMajoritiesAreNeeded() throws Exception {
        var termQuorum = new TermQuorum(4, List.of(THREE, List.of("n1", "n4", "n5")), "n1");
        termQuorum.count(new PeerResponse.Term("n2", 4));
        assertThat(termQuorum.await(1)).isFalse();

        termQuorum.count(new PeerResponse.Term("n5", 4));
        assertThat(termQuorum.await(0)).isTrue();
    }
}
