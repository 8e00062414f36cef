package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.TermConfirmation;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.ReadIndex;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Slow;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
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
@Concurrent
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

    private boolean confirms(LocalGroup group, TermConfirmation asker) {
        try (var readIndex = new ReadIndex(group::division, group.name(), peerClients, 100, () -> null)) {
            return readIndex.confirmedBy(asker) != ReadIndex.UNCONFIRMED;
        }
    }

    @Test
    void inAGroupOfThreeOneMembersConfirmationIsEnough() throws IOException {
        try (var cluster = new LocalCluster(root, 3).startAll()) {
            var confirmed = cluster.underOneLeader(LocalCluster.COORDINATION, name -> {
                var leader = group(cluster, name);
                var other = group(cluster, cluster.others(name).getFirst());
                var asker = Objects.requireNonNull(other.ownTermConfirmation());
                var own = Objects.requireNonNull(leader.ownTermConfirmation());
                return Map.of(
                        "member", confirms(leader, asker),
                        "later term", confirms(leader, new TermConfirmation(asker.peer(), asker.term() + 1)),
                        "earlier term", confirms(leader, new TermConfirmation(asker.peer(), asker.term() - 1)),
                        "non-member", confirms(leader, new TermConfirmation(asker.peer() + ".0badcafe", asker.term())),
                        "the leader itself", confirms(leader, own),
                        "on a follower", confirms(other, own));
            });

            assertThat(confirmed.keySet()).filteredOn(confirmed::get).containsExactly("member");
        }
    }

    @Test
    void inAGroupOfFiveOneMembersConfirmationIsNotEnough() throws IOException {
        try (var cluster = new LocalCluster(root, 5).startAll()) {
            boolean confirmed = cluster.underOneLeader(LocalCluster.COORDINATION, leader -> {
                var other = group(cluster, cluster.others(leader).getFirst());
                return confirms(group(cluster, leader), Objects.requireNonNull(other.ownTermConfirmation()));
            });

            assertThat(confirmed).isFalse();
        }
    }
}
