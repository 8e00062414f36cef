package io.holdfast.workload;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.Reply.Unavailable;
import io.holdfast.harness.Reply.Unknown;
import io.holdfast.linearizability.HoldMode;
import io.holdfast.linearizability.LockOutput;
import io.holdfast.workload.LockAnswer.Deadlocked;
import io.holdfast.workload.LockAnswer.Granted;
import io.holdfast.workload.LockAnswer.Held;
import io.holdfast.workload.LockAnswer.Lost;
import io.holdfast.workload.LockAnswer.Refused;
import io.holdfast.workload.LockAnswer.Released;
import io.holdfast.workload.LockAnswer.Seen;
import io.holdfast.workload.LockAnswer.TimedOut;
import io.holdfast.workload.LockAnswer.Unclaimed;
import io.holdfast.workload.LockAnswer.Waiting;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The lock operations, each sent once to one node with the caller's idempotency key. */
public final class LocksApi {

    private static final String LOCKS = "/api/v1/locks/";
    private static final String SESSIONS = "/api/v1/sessions";

    private final HttpApi http;

    /** If {@code session} is null, the server opens an implicit session with the given {@code ttl}. */
    public record AcquireRequest(
            String lock, @Nullable String session, String owner, HoldMode mode, Duration maxWait, Duration ttl) {}

    record ConvertRequest(String lock, String session, String owner, long token, HoldMode to, Duration maxWait) {}

    public record ReleaseRequest(String lock, String session, String owner, long token, boolean all) {}

    public LocksApi(HttpApi http) {
        this.http = http;
    }

    public LockAnswer acquire(String node, AcquireRequest request, String key) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("owner", request.owner());
        body.put("mode", request.mode().name());
        body.put("wait", request.maxWait().toMillis() + "ms");
        if (request.session() == null) {
            body.put("ttl", request.ttl().toMillis() + "ms");
        } else {
            body.put("session", request.session());
        }
        return told(http.post(node, path(request.lock()) + "/acquire", body, key), answered -> {
            var answer = answered.body();
            var session = answer.path("session").asString("");
            return switch (answered.status()) {
                case 200 ->
                    new Granted(session, token(answer), answer.path("holdCount").asInt());
                case 202 -> new Waiting(session, answer.path("ticket").asString(""));
                default -> notGranted(answered);
            };
        });
    }

    LockAnswer convert(String node, ConvertRequest request, String key) {
        var body = Map.of(
                "session", request.session(),
                "owner", request.owner(),
                "token", Long.toString(request.token()),
                "to", request.to().name(),
                "wait", request.maxWait().toMillis() + "ms");
        return told(http.post(node, path(request.lock()) + "/convert", body, key), answered -> {
            var answer = answered.body();
            return switch (answered.status()) {
                case 200 ->
                    new Granted(
                            request.session(),
                            token(answer),
                            answer.path("holdCount").asInt());
                case 202 -> new Waiting(request.session(), answer.path("ticket").asString(""));
                default ->
                    switch (HttpApi.code(answer)) {
                        case "lock-lost", "not-owner" -> new Lost();
                        default -> notGranted(answered);
                    };
            };
        });
    }

    /** Also reports {@code session-gone} as a lost hold, because an ended session holds no locks. */
    public LockAnswer release(String node, ReleaseRequest request, String key) {
        var body = Map.of(
                "session", request.session(),
                "owner", request.owner(),
                "token", Long.toString(request.token()),
                "all", request.all());
        return told(http.post(node, path(request.lock()) + "/release", body, key), answered -> switch (HttpApi.code(
                answered.body())) {
            case "lock-lost", "not-owner", "session-gone" -> new Lost();
            default ->
                answered.status() == 200
                        ? new Released(answered.body().path("holdCount").asInt())
                        : refused(answered);
        });
    }

    public LockAnswer inspect(String node, String lock) {
        return told(
                http.get(node, path(lock)),
                answered -> answered.status() == 200 ? new Seen(seen(answered.body())) : refused(answered));
    }

    /** Opens a session; a successful response contains its id. */
    public Reply open(String node, String name, Duration ttl, String key) {
        return http.post(node, SESSIONS, Map.of("name", name, "ttl", ttl.toMillis() + "ms"), key);
    }

    private static String path(String lock) {
        return LOCKS + HttpApi.encoded(lock);
    }

    private static long token(JsonNode answer) {
        return Long.parseLong(answer.path("token").asString("0"));
    }

    private static LockOutput.Seen seen(JsonNode answer) {
        if (answer.path("state").asString("").equals("FREE")) {
            return LockOutput.Seen.free();
        }
        Map<String, LockOutput.Share> holders = new TreeMap<>();
        for (var holder : answer.path("holders")) {
            var mode = HoldMode.valueOf(holder.path("mode").asString(""));
            int count = holder.path("holdCount").asInt();
            holders.merge(
                    holder.path("owner").asString(""),
                    new LockOutput.Share(mode, count),
                    (one, other) -> new LockOutput.Share(one.mode(), one.count() + other.count()));
        }
        return new LockOutput.Seen(HoldMode.valueOf(answer.path("mode").asString("")), token(answer), holders);
    }

    private static LockAnswer notGranted(Answered answered) {
        return switch (HttpApi.code(answered.body())) {
            case "lock-held" -> new Held();
            case "deadlock" -> new Deadlocked();
            case "wait-timeout" -> new TimedOut();
            case "grant-unclaimed" -> new Unclaimed();
            default -> refused(answered);
        };
    }

    private static Refused refused(Answered answered) {
        return new Refused(answered.status(), HttpApi.code(answered.body()));
    }

    private static LockAnswer told(Reply reply, Function<Answered, LockAnswer> answer) {
        return switch (reply) {
            case Answered answered -> answer.apply(answered);
            case Unavailable unavailable -> new LockAnswer.Unavailable(unavailable.why());
            case Unknown unknown -> new LockAnswer.Unknown(unknown.why());
        };
    }
}
