package io.holdfast.raft.group;

import io.holdfast.raft.log.OutageClock;
import io.holdfast.raft.log.OutageClock.Reading;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Learns a group's time from the other members, because the log does not show how long the group has been idle. A data
 * group sets its {@link OutageClock}. The coordination group only records each reading, so that its time stops during
 * an outage.
 */
public final class GroupTimePoll {

    private static final long TIMEOUT_MILLIS = 2_000;
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** A new leader of the coordination group loses the time since its last reading. */
    private static final Duration RECORDING_INTERVAL = Duration.ofSeconds(1);

    private static final Duration RETRY = Duration.ofMillis(500);

    /** Smaller advances are not logged. */
    private static final long NOTABLE_MILLIS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(GroupTimePoll.class);

    private final LocalGroup group;
    private final PeerClients peerClients;
    private volatile long nextNanos = System.nanoTime();

    GroupTimePoll(LocalGroup group, PeerClients peerClients) {
        this.group = group;
        this.peerClients = peerClients;
    }

    /** Answers {@link PeerRequest.AskTime}. */
    public static PeerResponse answer(LocalGroup group) {
        if (group.leaderTasks().isLeading()) {
            return new PeerResponse.Time(group.leaderTasks().clockMillis(), true);
        }
        var clock = group.leaderTasks().outageClock();
        if (clock == null) {
            return new PeerResponse.Declined(group.name() + " does not count outages");
        }
        var reading = clock.reading();
        return new PeerResponse.Time(reading.millis(), reading.isMeasured());
    }

    /** Follows the leader's clock; never blocks. */
    void tick() {
        if (System.nanoTime() - nextNanos < 0) {
            return;
        }
        var clock = group.leaderTasks().outageClock();
        LongConsumer recorder = clock == null ? group.state().timeRecorder() : clock::set;
        var leader = group.leader();
        if (leader != null && !group.leaderTasks().isLeading()) {
            var interval = clock == null ? RECORDING_INTERVAL : INTERVAL;
            nextNanos = System.nanoTime() + RETRY.toNanos();
            var unused = ask(leader.address())
                    .thenAccept(answer -> answer.filter(Reading::isMeasured).ifPresent(reading -> {
                        recorder.accept(reading.millis());
                        nextNanos = System.nanoTime() + interval.toNanos();
                    }));
        }
    }

    /**
     * Determines the time before this node serves as leader, unless it is known; blocks meanwhile. A later correction
     * would end the deadlines that were set in between too early.
     */
    void beforeLeading() {
        var clock = group.leaderTasks().outageClock();
        if (clock == null) {
            return;
        }
        boolean isKnown = clock.reading().isMeasured() || !group.state().hasTime();
        clock.set(isKnown ? clock.millis() : poll(clock));
    }

    private long poll(OutageClock clock) {
        var answers = GroupLinks.others(group.division(), peerClients).stream()
                .map(this::ask)
                .toList();
        var measured = new CompletableFuture<Reading>();
        for (var answer : answers) {
            var unused = answer.thenAccept(
                    reading -> reading.filter(Reading::isMeasured).ifPresent(measured::complete));
        }
        CompletableFuture.anyOf(measured, CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new)))
                .completeOnTimeout(false, 2 * TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        var readings = new ArrayList<>(List.of(clock.reading()));
        answers.forEach(answer -> answer.getNow(Optional.empty()).ifPresent(readings::add));

        long logged = clock.millis();
        var agreed = OutageClock.agree(readings, answers.size() + 1);
        if (agreed.isEmpty()) {
            LOG.warn("time group={} continues from its last entry: no majority has reported the time", group.name());
        } else if (agreed.getAsLong() - logged >= NOTABLE_MILLIS) {
            LOG.info("time group={} advances by {} ms after an outage", group.name(), agreed.getAsLong() - logged);
        }
        return Math.max(logged, agreed.orElse(logged));
    }

    private CompletableFuture<Optional<Reading>> ask(String address) {
        return peerClients
                .ask(address, new PeerRequest.AskTime(group.name()), TIMEOUT_MILLIS)
                .handle((answer, _) -> answer instanceof PeerResponse.Time time
                        ? Optional.of(new Reading(time.millis(), time.isMeasured()))
                        : Optional.empty());
    }
}
