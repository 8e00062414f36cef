package io.holdfast.web.routing;

import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.core.Command;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Rejection;
import io.holdfast.core.Request;
import io.holdfast.web.Api;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RandomIds;
import io.holdfast.web.RequestMemory;
import io.holdfast.web.json.JsonInput;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.apache.commons.codec.digest.DigestUtils;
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

    private static final long UNCHECKED = -1;

    private final RandomIds randomIds;
    private final GuardChecks guardChecks;
    private final JsonInput json;
    private final InstantSource clock;
    private volatile long guardCheckedAt = UNCHECKED;

    DataGroupMutation(
            BufferedRequest bufferedRequest,
            HttpServletResponse response,
            RandomIds randomIds,
            GuardChecks guardChecks,
            JsonInput json,
            InstantSource clock) {
        super(bufferedRequest, response);
        this.json = json;
        this.clock = clock;
        this.randomIds = randomIds;
        this.guardChecks = guardChecks;
    }

    public HttpServletRequest request() {
        return bufferedRequest;
    }

    /** The memory of the request, for use on any thread. */
    public RequestMemory memory() {
        return RequestMemory.of(bufferedRequest);
    }

    /** The wall clock with which the instants in the request are compared. */
    public InstantSource clock() {
        return clock;
    }

    public @Nullable String header(String name) {
        return bufferedRequest.getHeader(name);
    }

    public HttpServletResponse response() {
        return response;
    }

    /** The raw body. If its type is JSON, its strings have been checked for unpaired surrogates; see {@link JsonInput}. */
    public byte[] body() {
        if (isJson(bufferedRequest.getContentType())) {
            json.checkText(bufferedRequest.body());
        }
        return bufferedRequest.body();
    }

    private static boolean isJson(@Nullable String type) {
        if (type == null) {
            return false;
        }
        int end = type.indexOf(';');
        var essence = (end < 0 ? type : type.substring(0, end)).strip().toLowerCase(Locale.ROOT);
        return essence.equals("application/json") || essence.endsWith("+json");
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
        if (guard != null && guardCheckedAt == UNCHECKED) {
            guardCheckedAt = guardChecks.confirm(guard);
        }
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
        LongFunction<DataGroupReply> attempt = fingerprint -> submitter.apply(logRequest(named, fingerprint, command));
        var reply = commit(group, attempt, DataGroupReply::result);
        if (reply.result() instanceof Rejection.GuardUnconfirmed(long highestToken)) {
            guardChecks.issued(highestToken);
            guardCheckedAt = guardChecks.confirm(Objects.requireNonNull(bufferedRequest.guard()));
            reply = commit(group, attempt, DataGroupReply::result);
        }
        accept(group, reply.sequence(), reply.result());
        return reply;
    }

    private Request logRequest(IdempotencyKey key, long fingerprint, Command command) {
        var guard = bufferedRequest.guard();
        if (guard != null && guardCheckedAt == UNCHECKED) {
            throw new IllegalStateException("the guard was not checked");
        }
        return new Request(
                key, fingerprint, null, guard, command, bufferedRequest.level(), guard != null ? guardCheckedAt : 0);
    }

    static String partOf(String key) {
        return key.length() <= KEY_LENGTH_MAX ? key : digest(key);
    }

    /** The SHA-256 hash of a text, as Base64. */
    public static String digest(String text) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(DigestUtils.sha256(text));
    }
}
