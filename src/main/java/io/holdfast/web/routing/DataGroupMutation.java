package io.holdfast.web.routing;

import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.core.Command;
import io.holdfast.core.Guard;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Rejection;
import io.holdfast.core.Request;
import io.holdfast.web.Api;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RandomIds;
import io.holdfast.web.Sha256;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.Base64;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A mutation that any node can handle, whichever node leads: a controller argument that submits commands to data groups. One
 * request may be split into parts for several groups, on several threads; each part has its own idempotency key, derived from
 * that of the request.
 */
public final class DataGroupMutation extends Mutation {

    /** The maximum number of attempts to generate a suitable idempotency key. */
    private static final int KEY_ATTEMPTS_MAX = 64;

    /** Longer idempotency keys are hashed, so that appending a part name does not exceed the maximum key length. */
    private static final int KEY_LENGTH_MAX = 96;

    private final RandomIds randomIds;
    private final List<CurrentTokenCheck> tokens;
    private final JsonInput json;
    private boolean checked;

    DataGroupMutation(
            BufferedRequest bufferedRequest,
            HttpServletResponse response,
            RandomIds randomIds,
            List<CurrentTokenCheck> tokens,
            JsonInput json) {
        super(bufferedRequest, response);
        this.json = json;
        this.randomIds = randomIds;
        this.tokens = tokens;
    }

    public HttpServletRequest request() {
        return bufferedRequest;
    }

    public @Nullable String header(String name) {
        return bufferedRequest.getHeader(name);
    }

    public HttpServletResponse response() {
        return response;
    }

    /** The raw body. If its type is JSON, its strings have been checked for unpaired surrogates; see {@link JsonInput}. */
    public byte[] body() {
        if (CrossSiteCheck.isJson(bufferedRequest.getContentType())) {
            json.checkText(bufferedRequest.body());
        }
        return bufferedRequest.body();
    }

    /** The body, read as JSON; see {@link JsonInput}. */
    public <T> T json(Class<T> type) {
        return json.read(bufferedRequest, json.readerFor(type));
    }

    /** As {@link #json}, for a request whose parts are validated one by one. */
    public <T> T jsonParts(Class<T> type) {
        return json.readParts(bufferedRequest, json.readerFor(type));
    }

    /** Whether the client is still connected, as far as this node knows. */
    public boolean isClientThere() {
        return DisconnectDetection.isClientThere(bufferedRequest);
    }

    /** Sets the response header {@value Api#QUEUE_LEADER}. */
    public void queueLeader(String node) {
        response.setHeader(Api.QUEUE_LEADER, node);
    }

    /** The idempotency key of the request. */
    public String key() {
        return bufferedRequest.key().key();
    }

    /** Whether the client supplied the idempotency key, and so can retry to get the same response. */
    public boolean isRepeatable() {
        return !bufferedRequest.hasGeneratedKey();
    }

    /**
     * Regenerates a generated idempotency key until it matches or the attempts run out. A client-supplied key is never
     * replaced.
     */
    public void generateKey(Predicate<String> suits) {
        if (!bufferedRequest.hasGeneratedKey()) {
            return;
        }
        for (int draws = 0; draws < KEY_ATTEMPTS_MAX && !suits.test(key()); draws++) {
            bufferedRequest.replaceKey(new IdempotencyKey("", randomIds.idempotencyKey()));
        }
        response.setHeader(Api.IDEMPOTENCY_KEY, key());
    }

    /**
     * Rejects the request if the fencing token in {@code If-Fence} is not the current one. Must be called before anything is
     * submitted.
     */
    public void check() {
        var guard = bufferedRequest.guard();
        if (guard == null || checked) {
            return;
        }
        if (tokens.stream().noneMatch(check -> check.admits(guard))) {
            throw new ProblemException(problem(new Rejection.GuardFailed(guard)));
        }
        checked = true;
    }

    /**
     * Commits and applies one part of the request in this group.
     *
     * @param part identifies the part within the request, and is the same when the request is repeated; empty if there is only
     *     one
     * @throws ProblemException if the command was rejected before it reached its state machine
     */
    public DataGroupReply submit(DataGroup group, String part, Command command) {
        return submit(group.name(), group::submit, part, command);
    }

    /**
     * Commits and applies one part of the request through the given submitter; otherwise as above.
     *
     * @param group the name of the group
     * @param submitter submits a request to the group
     */
    public DataGroupReply submit(
            String group, Function<Request, DataGroupReply> submitter, String part, Command command) {
        var key = bufferedRequest.key();
        var named = part.isEmpty()
                ? key
                : new IdempotencyKey(key.principal(), partOf(key.key()) + IdempotencyKey.PART + part);
        DataGroupReply reply = commit(
                group,
                fingerprint -> submitter.apply(new Request(named, fingerprint, null, guard(), command)),
                DataGroupReply::result);
        accept(group, reply.sequence(), reply.result());
        return reply;
    }

    private @Nullable Guard guard() {
        if (bufferedRequest.guard() != null && !checked) {
            throw new IllegalStateException("the guard was not checked");
        }
        return bufferedRequest.guard();
    }

    static String partOf(String key) {
        return key.length() <= KEY_LENGTH_MAX ? key : digest(key);
    }

    /** The SHA-256 hash of a text, as Base64. */
    public static String digest(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(Sha256.of(text));
    }
}
