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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets the {@link OutageClock} of a data group's replica from the other members. */
public final class GroupTimePoll {

    private static final long TIMEOUT_MILLIS = 2_000;
    private static final Duration INTERVAL = Duration.ofSeconds(5);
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
        var clock = group.leaderTasks().outageClock();
        if (clock == null) {
            return new PeerResponse.Declined(group.name() + " does not count outages");
        }
        var reading = group.leaderTasks().isLeading()
                ? new Reading(group.leaderTasks().clockMillis(), true)
                : clock.reading();
        return new PeerResponse.Time(reading.millis(), reading.isMeasured());
    }

    /** Follows the leader's clock; never blocks. */
    void tick() {
        var clock = group.leaderTasks().outageClock();
        if (clock == null || System.nanoTime() - nextNanos < 0) {
            return;
        }
        var leader = group.leader();
        if (leader != null && !group.leaderTasks().isLeading()) {
            nextNanos = System.nanoTime() + RETRY.toNanos();
            var unused = ask(leader.address())
                    .thenAccept(answer -> answer.filter(Reading::isMeasured).ifPresent(reading -> {
                        clock.set(reading.millis());
                        nextNanos = System.nanoTime() + INTERVAL.toNanos();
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
