package io.holdfast.web.routing;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.web.Api;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.CapacityProblems;
import io.holdfast.web.PathPrefix;
import io.holdfast.web.PollTimeout;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemType;
import io.holdfast.web.ProblemWriter;
import io.holdfast.web.ProxyHeaders;
import io.holdfast.web.WaitProblems;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Pattern;
import org.springframework.http.HttpHeaders;

/**
 * Routes mutations to the leader of the coordination group: with a redirect if the client can follow one, else by forwarding
 * the request.
 */
public final class LeaderRouting {

    static final String RETRY_ADVICE = "; nothing was changed, try again shortly";

    /** The idempotency key of forwarded reads, which may be repeated freely. */
    static final IdempotencyKey READ_KEY = new IdempotencyKey("", "question");

    private static final Pattern LOOPBACK = Pattern.compile("(?i)(.+\\.)?localhost|127(\\.\\d+){3}|\\[[0:]+:1]");

    private final EdgeProperties properties;
    private final LeaderWatch watch;
    private final Forwarder forwarder;
    private final ForwardedClaims claims;
    private final StreamRelay streams;
    private final ProblemWriter problems;

    public LeaderRouting(EdgeProperties properties, LeaderWatch watch, Forwarder forwarder, ProblemWriter problems) {
        this.properties = properties;
        this.watch = watch;
        this.forwarder = forwarder;
        this.claims = new ForwardedClaims(forwarder);
        this.streams = new StreamRelay(forwarder, watch);
        this.problems = problems;
    }

    /**
     * Returns true if this node leads, so that its controllers handle the request. Otherwise the request has been answered: with
     * a redirect, by the leader, or with a problem if there is none.
     */
    boolean routeUnlessLeader(BufferedRequest bufferedRequest, HttpServletResponse response) throws IOException {
        return switch (watch.await(properties.leaderWait())) {
            case LeaderLocation.Here _ -> true;
            case LeaderLocation.There(var leader) -> routeToLeader(bufferedRequest, response, leader);
            case LeaderLocation.Unknown _ -> {
                problems.write(bufferedRequest, response, unknownLeader("the cluster has no leader at the moment"));
                yield false;
            }
        };
    }

    /** Redirects or forwards the request. Returns true, without an answer, if this node has become the leader. */
    private boolean routeToLeader(BufferedRequest bufferedRequest, HttpServletResponse response, ClusterNode leader)
            throws IOException {
        if (bufferedRequest.forwardedBy() != null) {
            problems.write(bufferedRequest, response, notHere(leader));
            return false;
        }
        if (!forwards(bufferedRequest, leader)) {
            return redirectToLeader(bufferedRequest, response);
        }
        return forward(bufferedRequest, response, leader, false) instanceof ForwardOutcome.LocalLeader;
    }

    private boolean redirectToLeader(BufferedRequest bufferedRequest, HttpServletResponse response) throws IOException {
        return switch (watch.awaitHeard(properties.leaderWait())) {
            case LeaderLocation.Here _ -> true;
            case LeaderLocation.There(var leader) -> {
                problems.write(bufferedRequest, response, redirect(bufferedRequest, leader));
                yield false;
            }
            case LeaderLocation.Unknown _ -> {
                problems.write(bufferedRequest, response, unknownLeader("the cluster has no leader at the moment"));
                yield false;
            }
        };
    }

    /**
     * Answers a mutation that this node accepted as leader and then could not commit, because it lost leadership.
     *
     * @param uncertain whether it may have been committed nevertheless; it is then forwarded, since a redirect would lose a
     *     generated key
     */
    public void afterLoss(BufferedRequest bufferedRequest, HttpServletResponse response, boolean uncertain)
            throws IOException {
        var leaderLocation = bufferedRequest.forwardedBy() != null
                ? LeaderLocation.UNKNOWN
                : watch.await(remainingWait(bufferedRequest));
        if (!(leaderLocation instanceof LeaderLocation.There(var leader))) {
            problems.write(
                    bufferedRequest, response, undecided(bufferedRequest, uncertain, "this node lost leadership"));
        } else if (!uncertain && !forwards(bufferedRequest, leader)) {
            problems.write(bufferedRequest, response, redirect(bufferedRequest, leader));
        } else if (forward(bufferedRequest, response, leader, uncertain)
                instanceof ForwardOutcome.LocalLeader(boolean unknown)) {
            problems.write(
                    bufferedRequest,
                    response,
                    undecided(bufferedRequest, unknown, "leadership moved back to this node"));
        }
    }

    /**
     * Forwards a read that only the leader can answer, because a grant has to be claimed before it is reported to the
     * client, or this node has no replica. Reads are never redirected, whatever the routing of mutations.
     */
    public void ask(HttpServletRequest request, HttpServletResponse response) throws IOException {
        var bufferedRequest = new BufferedRequest(request, new byte[0], READ_KEY, null);
        boolean answered = bufferedRequest.forwardedBy() == null
                && watch.await(properties.leaderWait()) instanceof LeaderLocation.There(var leader)
                && (PollTimeout.wantsStream(request)
                        ? streams.relay(bufferedRequest, response, leader)
                        : !(forward(bufferedRequest, response, leader, false) instanceof ForwardOutcome.LocalLeader));
        if (!answered) {
            problems.write(bufferedRequest, response, unknownLeader("leadership has just changed"));
        }
    }

    /** Redirects a read whose answer is too large to be forwarded. */
    public void redirect(HttpServletRequest request, HttpServletResponse response) throws IOException {
        var bufferedRequest = new BufferedRequest(request, new byte[0], READ_KEY, null);
        if (redirectToLeader(bufferedRequest, response)) {
            problems.write(bufferedRequest, response, unknownLeader("leadership has just changed"));
        }
    }

    /** The request's remaining timeout, limited to the maximum wait for a leader. */
    private Duration remainingWait(BufferedRequest bufferedRequest) {
        var left = properties
                .requestTimeout()
                .plus(PollTimeout.of(bufferedRequest))
                .minus(bufferedRequest.age());
        return left.compareTo(properties.leaderWait()) < 0 ? left : properties.leaderWait();
    }

    /** Forwards the request and writes the answer, unless the outcome is {@code LocalLeader}: this node has become the leader. */
    private ForwardOutcome forward(
            BufferedRequest bufferedRequest, HttpServletResponse response, ClusterNode leader, boolean uncertain)
            throws IOException {
        var forwardOutcome = claims.claim(bufferedRequest, forwarder.forward(bufferedRequest, leader, uncertain));
        switch (forwardOutcome) {
            case ForwardOutcome.Answered(var answering, var answer) ->
                ForwardedMessage.answer(answering, answer, response);
            case ForwardOutcome.Unanswered(boolean unknown, String why) ->
                problems.write(bufferedRequest, response, undecided(bufferedRequest, unknown, why));
            case ForwardOutcome.Full _ ->
                problems.write(
                        bufferedRequest,
                        response,
                        uncertain
                                ? outcomeUnknown(bufferedRequest, "this node has too many forwarded requests in flight")
                                : CapacityProblems.overloaded(
                                        "this node has too many forwarded requests in flight; try again shortly"));
            case ForwardOutcome.ClientGone _ -> problems.write(bufferedRequest, response, WaitProblems.clientGone());
            case ForwardOutcome.LocalLeader _ -> {
                // the caller handles the request locally
            }
        }
        return forwardOutcome;
    }

    /**
     * Whether to forward instead of redirecting. True if the client sent credentials (which a redirect would drop),
     * requested forwarding, is curl or a web page, or may not be able to reach the leader, or if the node is configured to forward.
     */
    private boolean forwards(HttpServletRequest request, ClusterNode leader) {
        if (request.getHeader(HttpHeaders.AUTHORIZATION) != null
                || request.getHeader(Api.API_KEY) != null
                || request.getHeader(HttpHeaders.COOKIE) != null) {
            return true;
        }
        var preference = request.getHeader(Api.ROUTING);
        if (preference == null) {
            return properties.routing() == EdgeProperties.Mode.FORWARD
                    || ProxyHeaders.isProxied(request)
                    || takesRedirectForSuccess(request)
                    || request.getHeader(HttpHeaders.ORIGIN) != null
                    || (isLoopback(leader.client().getHost()) && !isLoopback(request.getServerName()));
        }
        return "forward".equalsIgnoreCase(preference);
    }

    /** Without {@code -L}, which a request does not reveal, {@code curl -f .../acquire && ./job} would run without the lock. */
    private static boolean takesRedirectForSuccess(HttpServletRequest request) {
        return String.valueOf(request.getHeader(HttpHeaders.USER_AGENT)).startsWith("curl/");
    }

    /** Does not resolve the name, because a client has chosen it. */
    private static boolean isLoopback(String host) {
        return LOOPBACK.matcher(String.valueOf(host)).matches();
    }

    private static Problem redirect(BufferedRequest bufferedRequest, ClusterNode leader) {
        var location = PathPrefix.urlAt(leader.client(), bufferedRequest);
        return Problem.of(
                        ProblemType.NOT_LEADER,
                        leader.node() + " leads: repeat the request there, or send " + Api.ROUTING
                                + ": forward to have it forwarded")
                .with("leader", leader.node())
                .with("location", location)
                .header(HttpHeaders.LOCATION, location)
                .header(Api.LEADER, leader.node());
    }

    /** @param otherwise the reason unless a blocked link explains it */
    private Problem unknownLeader(String otherwise) {
        return noLeader(Objects.requireNonNullElse(watch.obstacle(), otherwise));
    }

    private static Problem notHere(ClusterNode leader) {
        return noLeader("the request was forwarded to a follower; the leader is " + leader.node())
                .with("leader", leader.node());
    }

    private static Problem undecided(BufferedRequest bufferedRequest, boolean uncertain, String why) {
        return uncertain ? outcomeUnknown(bufferedRequest, why) : noLeader(why);
    }

    public static Problem noLeader(String why) {
        return Problem.of(ProblemType.NO_LEADER, why + RETRY_ADVICE).retryAfterSeconds(1);
    }

    public static Problem outcomeUnknown(BufferedRequest bufferedRequest, String why) {
        return Problem.of(
                        ProblemType.OUTCOME_UNKNOWN,
                        why + "; the request may or may not have been carried out: repeat it with the same "
                                + Api.IDEMPOTENCY_KEY + " to get the outcome")
                .with("idempotencyKey", bufferedRequest.key().key())
                .retryAfterSeconds(1);
    }
}
