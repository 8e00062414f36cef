package io.holdfast.queue;

import io.holdfast.core.Bounds;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Quota;
import io.holdfast.core.ResourceCounter;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands of schedules. The proposer evaluates the calendar, so replicas need neither clocks nor zone rules. */
public sealed interface ScheduleCommand extends MessagingCommand, FeatureBound {

    /** Firings in one log entry. */
    int FIRINGS_MAX = 500;

    @Override
    default int featureLevel() {
        return SCHEDULES;
    }

    /** Whether a definition pauses or resumes its schedule. */
    enum Activity {
        UNCHANGED,
        ACTIVE,
        PAUSED
    }

    /**
     * Creates or changes a schedule.
     *
     * @param next the first occurrence from now; used if the schedule is new, is resumed or gets another timing
     * @param quota null without authentication
     */
    record DefineSchedule(
            ScheduleId id,
            ScheduleDefinition definition,
            Activity activity,
            long next,
            long ifVersion,
            @Nullable Quota quota)
            implements ScheduleCommand {}

    record DeleteSchedule(ScheduleId id, long ifVersion) implements ScheduleCommand {}

    /** Sends a message in addition to the occurrences. */
    record RunSchedule(ScheduleId id, long at, NewMessage message) implements ScheduleCommand {}

    /** Enqueues the due messages of schedules and advances them, in one step. */
    record FireSchedules(List<Firing> firings) implements ScheduleCommand {

        public FireSchedules {
            firings = List.copyOf(firings);
            Bounds.check("the number of firings", firings.size(), 0, FIRINGS_MAX);
        }
    }

    /**
     * Has no effect unless the schedule has this version and is due at the expected instant.
     *
     * @param message null if the plan has no occurrence, or the nodes have no room
     */
    record Firing(
            ScheduleId id,
            long version,
            long expected,
            Plan plan,
            @Nullable NewMessage message) {

        public Firing withoutMessage() {
            return new Firing(id, version, expected, plan, null);
        }
    }

    /**
     * The elapsed occurrences of a schedule.
     *
     * @param missed the number of occurrences that are superseded or too old
     * @param occurrence the instant to send; 0 if there is none
     * @param next the first occurrence after all of these
     * @param retryAt the earliest time for another attempt, if the queue rejects the occurrence or there is none
     */
    record Plan(long missed, long lastMissed, long occurrence, long next, long retryAt) {}

    /** The schedules for which the command stores a message. */
    private Stream<ScheduleId> growing() {
        return switch (this) {
            case DefineSchedule define -> Stream.of(define.id());
            case RunSchedule run -> Stream.of(run.id());
            case DeleteSchedule _ -> Stream.empty();
            case FireSchedules(var firings) ->
                firings.stream().filter(firing -> firing.message() != null).map(Firing::id);
        };
    }

    @Override
    default boolean needsRoom() {
        return growing().findFirst().isPresent();
    }

    @Override
    default void countResources(ResourceCounter counter) {
        growing()
                .forEach(id ->
                        counter.count(ResourceCounter.Kind.QUEUE, id.shard().queue(), ""));
    }
}
