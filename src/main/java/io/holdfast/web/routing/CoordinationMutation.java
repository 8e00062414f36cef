package io.holdfast.web.routing;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NotLeaderException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.cluster.OverloadedException;
import io.holdfast.cluster.RequestReply;
import io.holdfast.core.AccessRole;
import io.holdfast.core.Command;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.Caller;
import io.holdfast.web.PollTimeout;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.Results;
import io.holdfast.web.SessionOwners;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A mutation that only the leader of the coordination group can handle: a controller argument that submits commands under the
 * request's idempotency key and turns rejections into problems.
 */
public final class CoordinationMutation extends Mutation {

    /** The session limit per principal, and the source of the session counts. */
    public record Allowance(SessionOwners owners, int sessionsMax) {}

    /** Objects that all mutations share. */
    public record Dependencies(LeaderWatch watch, EdgeProperties properties, Allowance allowance) {}

    private final CoordinationGroup coordinationGroup;
    private final LeaderWatch watch;
    private final EdgeProperties properties;
    private final Allowance allowance;

    CoordinationMutation(
            BufferedRequest bufferedRequest,
            HttpServletResponse response,
            CoordinationGroup coordinationGroup,
            Dependencies dependencies) {
        super(bufferedRequest, response);
        this.coordinationGroup = coordinationGroup;
        this.watch = dependencies.watch();
        this.properties = dependencies.properties();
        this.allowance = dependencies.allowance();
    }

    public <R extends Result> R submit(Command command, Class<R> expected) {
        return submit(null, command, expected);
    }

    /**
     * Commits and applies the command.
     *
     * @param implicitSession the session to open first, in the same log entry, if any
     * @throws ProblemException if the command was rejected before it reached its state machine
     */
    public <R extends Result> R submit(@Nullable ImplicitSession implicitSession, Command command, Class<R> expected) {
        if (implicitSession != null) {
            admitSession();
        }
        return resultOf(commit(bufferedRequest.key(), implicitSession, command), expected);
    }

    /**
     * Commits a command that is derived from the current state, and derives it again after each conflict. Every attempt
     * has its own idempotency key, so a client's retry replays the conflicts and then the final result.
     *
     * @param conflict the result if the state has changed in between; null to make only one attempt
     */
    public <R extends Result> R compareAndSet(Supplier<Command> command, Class<R> expected, @Nullable R conflict) {
        var key = bufferedRequest.key();
        var reply = commit(key, null, command.get());
        for (int attempt = 1; reply.result().equals(conflict); attempt++) {
            if (bufferedRequest.age().compareTo(properties.requestTimeout()) > 0) {
                throw new OverloadedException("too many concurrent changes of the same settings");
            }
            var part = DataGroupMutation.partOf(key.key()) + IdempotencyKey.PART + attempt;
            reply = commit(new IdempotencyKey(key.principal(), part), null, command.get());
        }
        return resultOf(reply, expected);
    }

    private RequestReply commit(IdempotencyKey key, @Nullable ImplicitSession implicitSession, Command command) {
        return commit(
                CoordinationGroup.GROUP,
                fingerprint -> persist(request(key, fingerprint, implicitSession, command)),
                RequestReply::result);
    }

    private <R extends Result> R resultOf(RequestReply reply, Class<R> expected) {
        if (reply.replayed()) {
            replayed();
        }
        accept(CoordinationGroup.GROUP, reply.sequence(), reply.result());
        return Results.expect(reply.result(), expected);
    }

    /** The feature level whose rules apply to the request. */
    public int featureLevel() {
        return bufferedRequest.level();
    }

    /** @param poll the request's parameter of that name; without it, the request is held for its whole {@code wait} */
    public GrantWait grantWait(@Nullable String poll) {
        return poll == null
                ? new GrantWait(PollTimeout.of(bufferedRequest), false)
                : new GrantWait(PollTimeout.parse("poll", poll), true);
    }

    /** Starts a batch of independent commands, each with its own idempotency key. */
    public CoordinationBatch batch() {
        return new CoordinationBatch(bufferedRequest, coordinationGroup);
    }

    private Request request(
            IdempotencyKey key, long fingerprint, @Nullable ImplicitSession implicitSession, Command command) {
        return new Request(
                key, fingerprint, implicitSession, bufferedRequest.guard(), command, bufferedRequest.level(), 0);
    }

    /**
     * Rejects the request if its caller has reached the limit of sessions. They are counted before the session is opened, so
     * concurrent requests may exceed the limit by a few.
     */
    public void admitSession() {
        var principal = caller().principal();
        if (!principal.isEmpty() && allowance.owners().count(principal) >= allowance.sessionsMax()) {
            throw new ProblemException(Problem.of(
                            ProblemType.SESSION_LIMIT,
                            principal + " has " + allowance.sessionsMax()
                                    + " sessions, which is the limit; end some, or wait until some expire")
                    .with("limit", allowance.sessionsMax()));
        }
    }

    /**
     * Submits the request, and once more if this node regains leadership within the request's timeout; the idempotency key
     * makes that safe.
     */
    private RequestReply persist(Request request) {
        try {
            return coordinationGroup.submit(request);
        } catch (NotLeaderException | NoLeaderException | OutcomeUnknownException e) {
            var left = properties.requestTimeout().minus(bufferedRequest.age());
            if (left.isPositive() && watch.await(min(left, properties.leaderWait())) instanceof LeaderLocation.Here) {
                return coordinationGroup.submit(request);
            }
            throw e;
        }
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /**
     * Rejects the request unless the caller has write access to each of these resources, and records their names for the audit
     * log.
     */
    public void admit(String kind, Stream<String> names) {
        var caller = caller();
        var all = names.toList();
        bufferedRequest.setAttribute(
                Caller.OBJECTS, all.stream().map(Caller::noted).collect(Collectors.joining(",")));
        all.forEach(name -> caller.require(AccessRole.WRITER, kind, name));
    }
}
