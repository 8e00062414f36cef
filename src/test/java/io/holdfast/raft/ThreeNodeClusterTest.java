package io.holdfast.raft;

import static io.holdfast.lock.LockPrimitive.LOCKS;
import static io.holdfast.session.SessionPrimitive.SESSIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NotLeaderException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.cluster.PeerView;
import io.holdfast.core.FencingToken;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Owner;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.lock.LockResult.Waiting;
import io.holdfast.lock.LockTicketState;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Concurrent
class ThreeNodeClusterTest {

    private static final SessionId ALICE = new SessionId(1, 1);
    private static final SessionId BOB = new SessionId(2, 2);
    private static final LockName PRINTER = new LockName("printer");
    private static final int HANDOVERS = 6;

    @TempDir
    private Path data;

    @Test
    void aLockAndItsTokenSurviveTheLossOfTheLeader() throws IOException {
        try (var cluster = new LocalCluster(data, 3).startAll()) {
            open(cluster, ALICE);
            var granted = (Granted) cluster.submit(acquire(ALICE, 0));
            var first = cluster.awaitLeader();

            cluster.stop(first);

            assertThat(holderToken(cluster.leader())).isEqualTo(granted.token());
            assertThat(((Granted) cluster.submit(acquire(ALICE, 0))).holdCount())
                    .isEqualTo(2);

            var back = cluster.start(first);
            cluster.awaitReady(first);
            assertThat(holderToken(back)).isEqualTo(granted.token());
        }
    }

    @Test
    void acknowledgedWritesAreVisibleOnEveryNode() throws IOException {
        try (var cluster = new LocalCluster(data, 3).startAll()) {
            open(cluster, ALICE);
            for (int round = 0; round < 50; round++) {
                var token = ((Granted) cluster.submit(acquire(ALICE, 0))).token();
                for (var follower : cluster.followers()) {
                    assertThat(holderToken(cluster.node(follower))).isEqualTo(token);
                }
                cluster.submit(new Release(PRINTER, ALICE, null, token, 1));
            }
        }
    }

    /** Entries arrive so fast that one follower lags behind. That follower may be the only one to survive. */
    @Test
    @Slow
    void bothFollowersReceiveAllEntriesAndEitherCompletesAMajority() throws IOException {
        try (var cluster = new LocalCluster(data, 3).startAll()) {
            open(cluster, ALICE);
            for (var follower : cluster.followers()) {
                cycle(cluster);
                long applied = appliedAt(cluster, cluster.awaitLeader());
                for (var node : cluster.running()) {
                    Eventually.until(() -> appliedAt(cluster, node) >= applied, () -> node + " lags");
                }

                cluster.stop(follower);
                cycle(cluster);
                cluster.start(follower);
                cluster.awaitReady(follower);
            }
        }
    }

    private static void cycle(LocalCluster cluster) {
        for (int round = 0; round < 50; round++) {
            var token = ((Granted) cluster.submit(acquire(ALICE, 0))).token();
            cluster.submit(new Release(PRINTER, ALICE, null, token, 1));
        }
    }

    private static long termAt(LocalCluster cluster, String node) {
        return cluster.raftNode(node).group().division().getInfo().getCurrentTerm();
    }

    private static long appliedAt(LocalCluster cluster, String node) {
        return cluster.raftNode(node).groups().getFirst().state().index();
    }

    @Test
    void aFollowerRejectsWritesAndNamesTheLeader() throws IOException {
        try (var cluster = new LocalCluster(data, 3).startAll()) {
            record Refusal(String leader, Throwable failure) {}
            var write = new Request(null, 0, null, new OpenSession(ALICE, "s", 60_000, Map.of()));

            var refusal = cluster.underOneLeader(LocalCluster.COORDINATION, leader -> {
                var follower = cluster.node(cluster.others(leader).getFirst());
                return new Refusal(leader, catchThrowable(() -> follower.submit(write)));
            });

            assertThat(refusal.failure())
                    .isInstanceOfSatisfying(
                            NotLeaderException.class,
                            e -> assertThat(e.leader().node()).isEqualTo(refusal.leader()));
        }
    }

    /**
     * Otherwise a forwarding node would immediately resend the request to this node, or tell its client to stop
     * retrying.
     */
    @Test
    @Slow
    void aNodeDoesNotClaimLeadershipWhileTransferringIt() throws Exception {
        try (var cluster = new LocalCluster(data, 3).startAll()) {
            open(cluster, ALICE);
            var refused = new AtomicInteger();
            var refusedByLeaders = new AtomicInteger();
            var rounds = new AtomicInteger();
            var clients = new ArrayList<Thread>();
            for (int client = 0; client < 8; client++) {
                var session = new SessionId(100 + client, 1);
                clients.add(Thread.ofVirtual().start(() -> {
                    for (long number = 0; rounds.get() < HANDOVERS; number++) {
                        for (var name : cluster.running()) {
                            var node = cluster.node(name);
                            var key = new IdempotencyKey("", session.high() + "-" + name + "-" + number);
                            long term = termAt(cluster, name);
                            boolean led = node.leads();
                            try {
                                node.submit(new Request(key, 1, null, new OpenSession(session, "s", 60_000, Map.of())));
                            } catch (NoLeaderException | NotLeaderException _) {
                                refused.incrementAndGet();
                                refusedByLeaders.addAndGet(
                                        led && node.leads() && term == termAt(cluster, name) ? 1 : 0);
                            } catch (OutcomeUnknownException _) {
                                // the request reached the previous leader's log
                            }
                        }
                    }
                }));
            }
            try {
                while (rounds.get() < HANDOVERS) {
                    var next = cluster.followers().getFirst();
                    cluster.transferLeadership(LocalCluster.COORDINATION, next);
                    rounds.incrementAndGet();
                }
            } finally {
                rounds.set(HANDOVERS); // stops the clients
            }
            for (var client : clients) {
                client.join();
            }

            assertThat(refused).hasPositiveValue();
            assertThat(refusedByLeaders).hasValue(0);
        }
    }

    @Test
    void everyNodeReportsItsLogPosition() throws IOException {
        try (var cluster = new LocalCluster(data, 3).startAll()) {
            open(cluster, ALICE);
            long committed = cluster.leader().view().coordination().commitIndex();

            for (var name : cluster.followers()) {
                var follower = cluster.node(name);
                Eventually.until(
                        () -> ownMatchIndex(follower, name) >= committed,
                        () -> "not yet " + committed + ": " + follower.view());
            }
        }
    }

    /** Returns the node's own match index, or -1 if it has not yet received the group's configuration. */
    private static long ownMatchIndex(CoordinationGroup node, String name) {
        return node.view().coordination().peers().stream()
                .filter(peer -> peer.member().node().equals(name))
                .mapToLong(PeerView::matchIndex)
                .findFirst()
                .orElse(-1);
    }

    @Test
    void aWaiterOnAFollowerIsNotifiedOfItsTurn() throws Exception {
        try (var cluster = new LocalCluster(data, 3).startAll()) {
            open(cluster, ALICE);
            open(cluster, BOB);
            var token = ((Granted) cluster.submit(acquire(ALICE, 0))).token();
            var ticket = ((Waiting) cluster.submit(acquire(BOB, 60_000))).ticket();
            var follower = cluster.node(cluster.followers().getFirst());

            // Avoid the common pool: Ratis uses it for replication, and it may have only one thread.
            var turn = CompletableFuture.supplyAsync(
                    () -> follower.await(
                            LOCKS,
                            (locks, now) -> locks.queries().ticket(ticket),
                            view -> view != null && view.state() == LockTicketState.GRANTED,
                            ticket,
                            Duration.ofSeconds(20)),
                    Thread::startVirtualThread);
            cluster.submit(new Release(PRINTER, ALICE, null, token, 1));

            assertThat(turn.get().hold().token().value()).isGreaterThan(token.value());
        }
    }

    @Test
    @Slow
    void aNodeThatLostItsDiskRejoinsAnIdleClusterAsANewPeer() throws IOException {
        try (var cluster = new LocalCluster(data, 3).startAll()) {
            open(cluster, ALICE);
            var token = ((Granted) cluster.submit(acquire(ALICE, 0))).token();
            var victim = cluster.followers().getFirst();
            cluster.stop(victim);
            cluster.wipe(victim);

            var back = cluster.start(victim);

            Eventually.until(
                    () -> back.view().coordination().ready()
                            && back.view().coordination().peers().size() == 3,
                    () -> back.view().toString());
            assertThat(back.view().coordination().peer()).matches(victim + "\\.[0-9a-f]{8}");
            assertThat(holderToken(back)).isEqualTo(token);
            assertThat(cluster.leader().view().coordination().peers())
                    .noneMatch(peer -> peer.member().peer().equals(victim));
        }
    }

    @Test
    @Slow
    void aFollowerThatFellFarBehindCatchesUpBySnapshot() throws IOException {
        try (var cluster = new LocalCluster(data, 3).startAll()) {
            open(cluster, ALICE);
            var victim = cluster.followers().getFirst();
            cluster.stop(victim);
            FencingToken token = new FencingToken(0);
            for (int i = 0; i < 700; i++) {
                token = ((Granted) cluster.submit(acquire(ALICE, 0))).token();
                cluster.submit(new Release(PRINTER, ALICE, null, token, 1));
            }
            var last = ((Granted) cluster.submit(acquire(ALICE, 0))).token();

            var back = cluster.start(victim);

            cluster.awaitReady(victim);
            assertThat(holderToken(back)).isEqualTo(last);
            assertThat(back.view().coordination().sequence())
                    .isEqualTo(cluster.leader().view().coordination().sequence());
        }
    }

    @Test
    @Slow
    void aSingleNodeClusterWorks() throws IOException {
        try (var cluster = new LocalCluster(data, 1).startAll()) {
            open(cluster, ALICE);
            var token = ((Granted) cluster.submit(acquire(ALICE, 0))).token();
            cluster.stop("n1");
            cluster.start("n1");

            assertThat(holderToken(cluster.leader())).isEqualTo(token);
        }
    }

    @Test
    @Slow
    void sessionWithoutKeepalivesExpiresAndReleasesItsLock() throws IOException {
        try (var cluster = new LocalCluster(data, 1).startAll()) {
            cluster.submit(new OpenSession(ALICE, "alice", 2_000, Map.of()));
            cluster.submit(acquire(ALICE, 0));
            var node = cluster.leader();

            Eventually.until(
                    () -> node.readLocal(SESSIONS, (sessions, now) -> sessions.count()) == 0,
                    () -> node.view().toString());

            assertThat(node.read(LOCKS, (locks, now) -> locks.queries().inspect(PRINTER))
                            .isFree())
                    .isTrue();
            assertThat(node.keepAlive(ALICE)).isEmpty();
        }
    }

    private static FencingToken holderToken(CoordinationGroup node) {
        return node.read(LOCKS, (locks, now) -> locks.queries().inspect(PRINTER))
                .holders()
                .getFirst()
                .token();
    }

    private static void open(LocalCluster cluster, SessionId session) {
        cluster.submit(new OpenSession(session, "s", 3_600_000, Map.of()));
    }

    private static Acquire acquire(SessionId session, long waitMillis) {
        return new Acquire(PRINTER, new Owner(session, ""), LockMode.X, waitMillis, 0);
    }
}
