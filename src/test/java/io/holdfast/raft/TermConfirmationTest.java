package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.TermConfirmation;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.ReadIndex;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.testing.Slow;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how the leader counts the term confirmation that a member sends with its request. See
 * docs/internals/coherence.md for why this is safe.
 */
@Timeout(120)
@Slow
class TermConfirmationTest {

    @TempDir
    private Path root;

    private final PeerClients peerClients = new PeerClients(new PeerMessages(new Codec(List.of(LockPrimitive.LOCKS))));

    @AfterEach
    void close() {
        peerClients.close();
    }

    private static LocalGroup group(LocalCluster cluster, String node) {
        return cluster.raftNode(node).groups().getFirst();
    }

    private long confirmed(LocalGroup group, TermConfirmation asker) {
        try (var readIndex = new ReadIndex(group::division, group.name(), peerClients, 100)) {
            return readIndex.confirmedBy(asker);
        }
    }

    @Test
    void inAGroupOfThreeOneMembersConfirmationIsEnough() throws IOException {
        try (var cluster = new LocalCluster(root, 3).startAll()) {
            var leader = group(cluster, cluster.awaitLeader());
            var other = group(cluster, cluster.followers().getFirst());
            var asker = Objects.requireNonNull(other.ownTermConfirmation());
            var own = Objects.requireNonNull(leader.ownTermConfirmation());

            assertThat(confirmed(leader, asker)).isNotEqualTo(ReadIndex.UNCONFIRMED);
            assertThat(List.of(
                            new TermConfirmation(asker.peer(), asker.term() + 1),
                            new TermConfirmation(asker.peer(), asker.term() - 1),
                            new TermConfirmation(asker.peer() + ".0badcafe", asker.term()),
                            own))
                    .allMatch(word -> confirmed(leader, word) == ReadIndex.UNCONFIRMED);
            assertThat(confirmed(other, own)).isEqualTo(ReadIndex.UNCONFIRMED);
        }
    }

    @Test
    void inAGroupOfFiveOneMembersConfirmationIsNotEnough() throws IOException {
        try (var cluster = new LocalCluster(root, 5).startAll()) {
            var leader = group(cluster, cluster.awaitLeader());
            var asker = Objects.requireNonNull(
                    group(cluster, cluster.followers().getFirst()).ownTermConfirmation());

            assertThat(confirmed(leader, asker)).isEqualTo(ReadIndex.UNCONFIRMED);
        }
    }
}
