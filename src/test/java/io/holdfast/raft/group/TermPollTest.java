package io.holdfast.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.peer.PeerResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class TermPollTest {

    private static final long TERM = 4;

    /** Members that are not listed here do not respond. */
    private final Map<String, Long> terms = new HashMap<>(Map.of("n2", TERM, "n3", TERM, "n4", TERM, "n5", TERM));

    private final List<String> asked = new ArrayList<>();
    private final TermPoll poll = new TermPoll(this::ask, 1, 1);

    @Test
    void onlyThePreviousMajorityIsPolledWhileItResponds() throws InterruptedException {
        assertThat(round("n2", "n3")).isTrue();
        assertThat(asked).containsExactly("n2", "n3");

        assertThat(round("n2", "n3")).isTrue();
        assertThat(asked).containsExactly("n2");
    }

    @Test
    void unresponsiveMemberIsReplaced() throws InterruptedException {
        round("n2", "n3");
        terms.remove("n2");

        assertThat(round("n2", "n3")).isTrue();
        assertThat(asked).containsExactly("n2", "n3");

        assertThat(round("n2", "n3")).isTrue();
        assertThat(asked).containsExactly("n3");
    }

    @Test
    void aResponseFromAnEarlierRoundDoesNotCount() throws InterruptedException {
        round("n2", "n3");
        terms.clear();

        assertThat(round("n2", "n3")).isFalse();
    }

    @Test
    void aHigherTermEndsTheRound() throws InterruptedException {
        round("n2", "n3");
        terms.put("n2", TERM + 1);

        assertThat(round("n2", "n3")).isFalse();
    }

    @Test
    void aLargerGroupNeedsMoreConfirmations() throws InterruptedException {
        round("n2", "n3");

        assertThat(round("n2", "n3", "n4", "n5")).isTrue();
        assertThat(round("n2", "n3", "n4", "n5")).isTrue();
        assertThat(asked).containsExactly("n2", "n3");
    }

    @Test
    @Timeout(10)
    void aLeaderThatIsDeposedDoesNotWaitForTheTimeout() throws InterruptedException {
        terms.clear();
        var quorum = new TermQuorum(TERM, List.of(List.of("n1", "n2")), "n1");
        var peers = List.of(RaftPeer.newBuilder().setId("n2").build());

        assertThat(new TermPoll(this::ask, 1, 60_000).run(quorum, peers, () -> true))
                .isFalse();
    }

    private boolean round(String... others) throws InterruptedException {
        asked.clear();
        var members = Stream.concat(Stream.of("n1"), Stream.of(others)).toList();
        var peers = Stream.of(others)
                .map(id -> RaftPeer.newBuilder().setId(id).build())
                .toList();
        return poll.run(new TermQuorum(TERM, List.of(members), "n1"), peers, () -> false);
    }

    private CompletableFuture<PeerResponse> ask(RaftPeer peer) {
        var id = peer.getId().toString();
        asked.add(id);
        var term = terms.get(id);
        return term == null
                ? new CompletableFuture<>()
                : CompletableFuture.completedFuture(new PeerResponse.Term(id, term));
    }
}
