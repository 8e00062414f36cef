package io.holdfast.queue.service;

import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.queue.ScheduleId;
import io.holdfast.web.CatalogQuotas;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;

/** The problem responses of schedules. */
public final class ScheduleProblems {

    static final ProblemType UNKNOWN = new ProblemType("schedule-unknown", 404, "The schedule does not exist");
    static final ProblemType UNSUPPORTED =
            new ProblemType("schedule-unsupported", 409, "The queue cannot have schedules");
    static final ProblemType OVERLAP = new ProblemType("schedule-overlap", 409, "The previous message is unfinished");
    static final ProblemType LIMIT = new ProblemType("schedule-limit", 429, "There are too many schedules");

    private ScheduleProblems() {}

    /** @throws ProblemException if a queue with these settings cannot have schedules */
    static void requireSupport(QueueSettings settings) {
        if (settings.session() != null || settings.shards() > 1) {
            throw new ProblemException(Problem.of(
                    UNSUPPORTED,
                    settings.session() != null
                            ? "a temporary queue cannot have schedules; use a queue without \"session\""
                            : "a queue with several shards cannot have schedules; use a queue with \"shards\": 1"));
        }
    }

    public static ProblemException refused(ScheduleId id, QueueResult.ScheduleRefusal reason) {
        var queue = id.shard().queue();
        var problem = switch (reason) {
            case NO_SHARD -> QueueProblems.unknown(queue);
            case NO_SCHEDULE -> Problem.of(UNKNOWN, queue + " has no schedule " + id.name() + "; create it with PUT");
            case VERSION_DIFFERS ->
                Problem.of(
                        ProblemType.VERSION_DIFFERS,
                        id.name() + " does not have the required version; read it again, and repeat the change");
            case OVERLAP ->
                Problem.of(
                        OVERLAP,
                        "an earlier message of " + id.name() + " is ready, delayed or in flight; wait until it is"
                                + " settled, or set \"overlap\" to allow. If its job hangs, stop the worker, so that the message is redelivered"
                                + " after its visibility timeout");
            case SCHEDULES_MAX ->
                Problem.of(LIMIT, queue + " has reached its limit of schedules; delete some, or use another queue")
                        .with("limit", ScheduleDefinition.PER_QUEUE_MAX);
            case QUOTA -> CatalogQuotas.exhausted(LIMIT, "schedule");
        };
        return new ProblemException(problem);
    }
}
