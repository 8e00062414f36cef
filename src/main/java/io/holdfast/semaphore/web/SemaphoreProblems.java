package io.holdfast.semaphore.web;

import static io.holdfast.semaphore.SemaphorePrimitive.SEMAPHORES;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.AccessRole;
import io.holdfast.core.Owner;
import io.holdfast.semaphore.SemaphoreLimits;
import io.holdfast.semaphore.SemaphoreName;
import io.holdfast.semaphore.SemaphoreResult.Reason;
import io.holdfast.semaphore.SemaphoreView;
import io.holdfast.semaphore.web.SemaphoreResponses.HolderView;
import io.holdfast.web.Caller;
import io.holdfast.web.CatalogQuotas;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemType;
import io.holdfast.web.WaitProblems;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Problem responses of semaphores: who holds the permits, and what the client can do. */
@Component
final class SemaphoreProblems {

    static final ProblemType SEMAPHORE_UNKNOWN =
            new ProblemType("semaphore-unknown", 404, "There is no such semaphore");
    static final ProblemType PERMITS_EXHAUSTED =
            new ProblemType("permits-exhausted", 409, "There are not enough permits");
    static final ProblemType PERMITS_LOST = new ProblemType("permits-lost", 409, "The permits are no longer held");
    static final ProblemType PERMITS_EXCEED_SIZE =
            new ProblemType("permits-exceed-size", 409, "The semaphore is smaller than that");
    static final ProblemType PERMITS_EXCEED_GRANT =
            new ProblemType("permits-exceed-grant", 409, "Fewer permits are held than that");
    static final ProblemType SEMAPHORE_IN_USE = new ProblemType("semaphore-in-use", 409, "The semaphore is in use");
    static final ProblemType SESSION_PERMIT_LIMIT =
            new ProblemType("session-permit-limit", 429, "The session has too many permits");
    static final ProblemType SEMAPHORE_LIMIT = new ProblemType("semaphore-limit", 429, "There are too many semaphores");

    private record ObservedSemaphore(@Nullable SemaphoreView semaphore, long nowMillis) {}

    private final CoordinationGroup coordinationGroup;

    SemaphoreProblems(CoordinationGroup coordinationGroup) {
        this.coordinationGroup = coordinationGroup;
    }

    static Problem unknown(SemaphoreName name) {
        return Problem.of(
                SEMAPHORE_UNKNOWN,
                "there is no semaphore " + name + "; create it with PUT and its size, such as {\"permits\": 3}");
    }

    Problem exhausted(SemaphoreName name, int wanted, Owner requester) {
        var seen = look(name);
        var semaphore = seen.semaphore();
        var why = semaphore == null
                ? name + " was deleted a moment ago"
                : semaphore.drained()
                        ? name + " is drained and grants nothing until it is undrained"
                        : name + " has " + semaphore.available() + " of " + semaphore.permits() + " permits available, "
                                + semaphore.waiterCount() + " requests are waiting ahead of this one, which asks for "
                                + wanted;
        return describe(
                Problem.of(
                        PERMITS_EXHAUSTED,
                        why + "; try again, or send \"wait\": \"30s\" to wait in the queue"
                                + holdsSome(seen, requester)),
                seen);
    }

    /** A hint for a client that may hold permits in another session, which only that session can release. */
    private static String holdsSome(ObservedSemaphore seen, Owner requester) {
        return seen.semaphore() != null
                        && seen.semaphore().holders().stream()
                                .anyMatch(holder -> !requester.name().isEmpty()
                                        && holder.owner().name().equals(requester.name())
                                        && !holder.owner().session().equals(requester.session()))
                ? "; " + requester.name()
                        + " has permits in another session: if that is you, send that \"session\" to release" + " them"
                : "";
    }

    /** A release of more permits than are held releases none. */
    Problem tooManyReleased(SemaphoreName name, int permits) {
        return describe(
                Problem.of(
                        PERMITS_EXCEED_GRANT,
                        "fewer than " + permits
                                + " permits are held under this token, so none was released; leave out"
                                + " \"permits\" to release all of them"),
                look(name));
    }

    static Problem busy(Owner owner, String ticket) {
        return WaitProblems.busy(name(owner), ticket);
    }

    Problem refused(SemaphoreName name, Reason reason) {
        return switch (reason) {
            case UNKNOWN_SEMAPHORE -> unknown(name);
            case TOO_MANY -> exceeds(name);
            case EXISTS ->
                Problem.of(
                        ProblemType.VERSION_DIFFERS,
                        name + " already exists and was not changed; to resize it, leave If-None-Match out");
            case LOST -> lost(name);
            case NOT_OWNER -> describe(WaitProblems.notYours("the grant with this token"), look(name));
            case AMBIGUOUS_OWNER ->
                Problem.of(
                        ProblemType.BAD_REQUEST,
                        "several owners of the session were granted " + name
                                + " under this token; specify one in \"owner\"");
            case IN_USE ->
                describe(
                        Problem.of(
                                SEMAPHORE_IN_USE,
                                name + " has holders or waiters; drain it, and delete it once none remain"),
                        look(name));
            case UNKNOWN_TICKET, NOT_GRANTED -> WaitProblems.unknownTicket();
            case WAITERS_MAX -> WaitProblems.tooManyWait(name.value(), SemaphoreLimits.WAITERS_MAX);
            case SESSION_ROWS_MAX ->
                Problem.of(
                                SESSION_PERMIT_LIMIT,
                                "the session has " + SemaphoreLimits.SESSION_ROWS_MAX
                                        + " grants and tickets, which is the limit; release some or use another session")
                        .with("limit", SemaphoreLimits.SESSION_ROWS_MAX);
            case QUOTA -> CatalogQuotas.exhausted(SEMAPHORE_LIMIT, "semaphore");
            case NOT_CREATOR -> Caller.current().missingRole(AccessRole.OPERATOR, "semaphore", name.value());
            case SEMAPHORES_MAX ->
                Problem.of(
                                SEMAPHORE_LIMIT,
                                "there are " + SemaphoreLimits.SEMAPHORES_MAX
                                        + " semaphores, which is the limit; delete some")
                        .with("limit", SemaphoreLimits.SEMAPHORES_MAX);
        };
    }

    Problem exceeds(SemaphoreName name) {
        return describe(
                Problem.of(
                        PERMITS_EXCEED_SIZE,
                        name + " has fewer permits in total than requested; request fewer, or resize it"),
                look(name));
    }

    Problem lost(SemaphoreName name) {
        return describe(
                Problem.of(
                        PERMITS_LOST,
                        "no permits are held under this token: they were lost or already released; "
                                + "acquire again before accessing the protected resource"),
                look(name));
    }

    private ObservedSemaphore look(SemaphoreName name) {
        return coordinationGroup.readLocal(
                SEMAPHORES,
                (semaphores, now) -> new ObservedSemaphore(semaphores.queries().inspect(name), now));
    }

    private static Problem describe(Problem problem, ObservedSemaphore seen) {
        var semaphore = seen.semaphore();
        if (semaphore == null) {
            return problem;
        }
        return problem.with("semaphore", semaphore.semaphore().value())
                .with("permits", semaphore.permits())
                .with("available", semaphore.available())
                .with("holders", HolderView.of(semaphore, seen.nowMillis()))
                .with("waiters", semaphore.waiterCount());
    }

    private static String name(Owner owner) {
        return owner.name().isEmpty() ? "session " + owner.session() : owner.name();
    }
}
