package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs hundreds of elections for each seed on three servers whose timeouts are a few milliseconds, with delayed requests, appends,
 * forced elections and restarts. The seed determines the faults, but not the scheduling of Ratis' threads.
 */
@Slow
@Concurrent
@Randomized
class ElectionStormTest {

    private static final Seeds SEEDS = Seeds.count(6).thorough(60).soak(600);
    private static final int TERMS = 230;
    private static final int TERMS_PER_RESTART = 100;
    private static final int TIMEOUT_MILLIS = 15;
    private static final Duration LIMIT = Duration.ofMinutes(5);

    private final List<RaftPeer> members = Stream.of("n1", "n2", "n3")
            .map(name -> BareGroup.peer(name, Ports.free()))
            .toList();
    private final Map<String, RaftServer> running = new ConcurrentHashMap<>();
    private BareGroup group;
    private VoteAudit audit;
    private Random random;
    private volatile boolean isStormy = true;

    static Stream<Named<Long>> seeds() {
        return SEEDS.arguments();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void votesAreStoredBeforeTheyAreSentAndEachTermHasOneLeader(long seed, @TempDir Path directory) throws IOException {
        random = new Random(seed);
        group = new BareGroup(directory, null)
                .tuned(ElectionStormTest::tune)
                .intercepted(name -> List.of(new ConsensusRequestInterceptor(name, _ -> false), network(name)));
        audit = new VoteAudit(group::voteFile);
        try (var _ = group) {
            members.forEach(this::start);
            storm();
            isStormy = false;

            assertThat(audit.violations()).isEmpty();
            assertThat(audit.termsWithLeader()).isGreaterThan(TERMS / 10);
            assertAllApplyANewEntry();
        }
        assertThat(audit.violations()).isEmpty();
    }

    private static void tune(RaftProperties settings) {
        var min = TimeDuration.ONE_MILLISECOND.multiply(TIMEOUT_MILLIS);
        RaftServerConfigKeys.Rpc.setTimeoutMin(settings, min);
        RaftServerConfigKeys.Rpc.setTimeoutMax(settings, min.multiply(2));
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(settings, min);
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(settings, false);
        // Each term begins a segment.
        RaftServerConfigKeys.Log.setPreallocatedSize(settings, SizeInBytes.valueOf("4KB"));
    }

    private void storm() {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        var restart = CompletableFuture.<Void>completedFuture(null);
        long nextRestart = TERMS_PER_RESTART;
        while (audit.highestTerm() < TERMS && audit.violations().isEmpty()) {
            assertThat(deadline - System.nanoTime())
                    .as("time left at term %d", audit.highestTerm())
                    .isPositive();
            var member = members.get(random.nextInt(members.size()));
            if (audit.highestTerm() >= nextRestart && restart.isDone()) {
                restart.join();
                nextRestart += TERMS_PER_RESTART;
                restart = CompletableFuture.runAsync(() -> restart(member), Thread.ofPlatform()::start);
            } else if (running.get(member.getId().toString()) instanceof RaftServer server) {
                disturb(server);
            }
            pause(4);
        }
        restart.join();
    }

    /** Makes a follower a candidate without a pre-vote, or sometimes gives a leader an entry. */
    private void disturb(RaftServer server) {
        try {
            if (server.getDivision(group.id()).getInfo().isFollower()) {
                group.forceElection(server);
            } else if (random.nextInt(8) == 0) {
                var unused = group.submit(server, "entry");
            }
        } catch (IOException _) {
            // The server has changed its role, or is being closed.
        }
    }

    private void assertAllApplyANewEntry() {
        var index = new AtomicReference<Long>();
        Eventually.within(BareGroup.TIMEOUT, () -> {
            for (var server : running.values()) {
                var reply = group.submit(server, "after the storm").join();
                if (reply.isSuccess()) {
                    index.set(reply.getLogIndex());
                }
            }
            return index.get() != null;
        });
        for (var server : running.values()) {
            Eventually.within(
                    BareGroup.TIMEOUT,
                    () -> server.getDivision(group.id()).getInfo().getLastAppliedIndex() >= index.get());
        }
    }

    private void restart(RaftPeer member) {
        try {
            running.remove(member.getId().toString()).close();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        start(member);
    }

    private void start(RaftPeer member) {
        running.put(member.getId().toString(), group.start(member, members));
    }

    private long termOf(String name) {
        try {
            return running.get(name) instanceof RaftServer server
                    ? server.getDivision(group.id()).getInfo().getCurrentTerm()
                    : -1;
        } catch (IOException _) {
            return -1;
        }
    }

    private void pause(int millisMax) {
        LockSupport.parkNanos(random.nextLong(Duration.ofMillis(millisMax).toNanos()));
    }

    /** Shows each message to the audit, and delays some of the requests. */
    private Wiretap network(String receiver) {
        return new Wiretap(
                request -> {
                    audit.request(request);
                    if (isStormy && random.nextInt(request instanceof AppendEntriesRequestProto ? 4 : 20) == 0) {
                        awaitNextTerm(receiver);
                    }
                },
                audit::reply);
    }

    /** The worst time for a request is when the receiver has raised its term, but not yet stored it. */
    private void awaitNextTerm(String receiver) {
        long end = System.nanoTime()
                + Duration.ofMillis(random.nextInt(4 * TIMEOUT_MILLIS)).toNanos();
        long term = termOf(receiver);
        while (termOf(receiver) == term && System.nanoTime() - end < 0) {
            pause(4);
        }
    }
}
