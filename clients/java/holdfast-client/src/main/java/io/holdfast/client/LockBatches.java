package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends operations on single locks through the server's batch operation, so that concurrent calls share a request. Each
 * operation has its own idempotency key, so it can be repeated alone or in any other batch.
 */
final class LockBatches {

    private static final System.Logger LOG = System.getLogger(LockBatches.class.getName());
    private static final String PATH = Request.path("locks", "batch");
    private static final int OPERATIONS_MAX = 128;

    /** A shared request gets only the grace period of a deadline. Then each caller continues until its own deadline. */
    private static final Duration SHARED_WAIT = Duration.ofMillis(1);

    /** How long an acquisition waits in its own request, before it continues on the session's feed. */
    private static final Duration POLL = Duration.ofMillis(250);

    /** Each poll occupies a connection. */
    private static final int POLLS_MAX = 16;

    private final Semaphore polls = new Semaphore(POLLS_MAX);
    private final ClusterClient cluster;
    private final Sender sender = new Sender();
    private final Coalescer<Operation, JsonObject> coalescer;

    private final String keyPrefix = Long.toUnsignedString(UUID.randomUUID().getLeastSignificantBits(), 36) + "-";
    private final AtomicLong keyCount = new AtomicLong();

    /** The last lock that an acquisition had to wait for, unless its queue was too long for polls. */
    private volatile String contended = "";

    LockBatches(ClusterClient cluster, BackgroundTasks background) {
        this.cluster = cluster;
        coalescer = new Coalescer<>(sender, background);
    }

    /**
     * Returns an acquisition whose grant needs no claim.
     *
     * @param mayPoll whether it may wait for a contended lock in its own request, which saves a request to the feed
     */
    Change acquire(String lock, Map<String, ?> body, boolean mayPoll) {
        return new Acquire(lock, body, mayPoll);
    }

    Change release(String lock, Map<String, ?> body) {
        return new Operation(Map.of("lock", lock, "release", body));
    }

    Change cancel(ClientSession session, String ticket) {
        return new Operation(Map.of("cancel", Map.of("session", session.id, "ticket", ticket)));
    }

    private static Request request(List<Operation> operations, Duration poll) {
        var members = operations.stream().map(operation -> operation.members).toList();
        var body = poll.isZero()
                ? Map.of("operations", members)
                : Map.of("operations", members, "poll", Request.duration(poll));
        return Request.post(PATH, body).held(poll).withoutIdempotencyKey();
    }

    /** Returns the body that a single request would have returned, or throws its problem. */
    private static JsonObject unwrap(JsonObject result) {
        for (var kind : List.of("held", "released", "waiting", "cancelled")) {
            if (result.members().containsKey(kind)) {
                return result.object(kind);
            }
        }
        var details = result.object("problem");
        var fields = new LinkedHashMap<String, Object>();
        details.members().forEach((name, value) -> fields.put((String) name, value));
        var problem = new HoldfastException(
                details.text("code"), (int) result.number("status", 0), details.text("detail"), fields, null);
        throw switch (problem.code()) {
            case "deadlock" -> new DeadlockException(problem);
            case "forbidden" -> new NotAllowedException(problem);
            default -> problem;
        };
    }

    private class Operation implements Change {

        private final Map<String, Object> members;

        /** Set from the moment a shared request takes the operation until that request has ended. */
        private volatile boolean isShared;

        private volatile boolean mayHaveArrived;

        Operation(Map<String, ?> members) {
            this.members = new LinkedHashMap<>(members);
            this.members.put("key", keyPrefix + keyCount.incrementAndGet());
        }

        @Override
        public JsonObject send(Wait wait) throws InterruptedException {
            return unwrap(coalescer.call(this, wait));
        }

        @Override
        public boolean mayHaveTakenEffect() {
            return isShared || mayHaveArrived;
        }

        void onEnded(Request request) {
            if (request.mayHaveTakenEffect) {
                mayHaveArrived = true;
            }
            isShared = false;
        }
    }

    private final class Acquire extends Operation {

        private final String lock;
        private final boolean mayPoll;

        Acquire(String lock, Map<String, ?> body, boolean mayPoll) {
            super(Map.of("lock", lock, "acquire", body));
            this.lock = lock;
            this.mayPoll = mayPoll;
        }

        @Override
        public JsonObject send(Wait wait) throws InterruptedException {
            // A wait that times out needs the holders from its ticket, and a repetition only has to learn the outcome.
            boolean isWorthPolling =
                    lock.equals(contended) && wait.remainingNanos() > 2 * POLL.toNanos() && !mayHaveTakenEffect();
            if (mayPoll && isWorthPolling && polls.tryAcquire()) {
                try {
                    return unwrap(sender.send(List.of(this), wait, POLL).get(0));
                } finally {
                    polls.release();
                }
            }
            var response = super.send(wait);
            if (response.text("state").equals("WAITING")) {
                contended = response.number("position", 0) <= POLLS_MAX ? lock : "";
            }
            return response;
        }
    }

    private final class Sender implements Coalescer.Operation<Operation, JsonObject> {

        @Override
        public JsonObject sendAlone(Operation operation, Wait wait) throws InterruptedException {
            try {
                return send(List.of(operation), wait, Duration.ZERO).get(0);
            } catch (ClusterUnavailableException e) {
                if (operation.mayHaveArrived) {
                    var unknown = new OutcomeUnknownException(
                            e.getMessage() + "; an earlier attempt may have taken effect", e);
                    unknown.isMisconfiguration = e.isMisconfiguration;
                    throw unknown;
                }
                throw e;
            }
        }

        @Override
        public void sendTogether(List<Coalescer.Call<Operation, JsonObject>> calls) throws InterruptedException {
            List<JsonObject> results;
            try {
                results = send(calls.stream().map(call -> call.item).toList(), Wait.of(SHARED_WAIT), Duration.ZERO);
            } catch (HoldfastException e) {
                LOG.log(Level.DEBUG, "repeating the operations of a batch one by one: {0}", e.getMessage());
                return;
            }
            for (int i = 0; i < calls.size(); i++) {
                // A rate-limited call is left incomplete, so that its caller resends it alone, with the usual retries.
                if (!results.get(i).object("problem").text("code").equals("rate-limit")) {
                    calls.get(i).complete(results.get(i));
                }
            }
        }

        private List<JsonObject> send(List<Operation> operations, Wait wait, Duration poll)
                throws InterruptedException {
            var request = request(operations, poll);
            try {
                var results = cluster.send(request, wait).json().objects("results");
                if (results.size() != operations.size()) {
                    throw new OutcomeUnknownException(
                            request + " returned " + results.size() + " results for " + operations.size()
                                    + " operations; check that the addresses are those of Holdfast nodes",
                            null);
                }
                return results;
            } finally {
                operations.forEach(operation -> operation.onEnded(request));
            }
        }

        @Override
        public Coalescer.Admission<Operation> newBatch() {
            var size = new AtomicInteger();
            return operation -> {
                boolean fits = size.incrementAndGet() <= OPERATIONS_MAX;
                if (fits) {
                    operation.isShared = true;
                }
                return fits;
            };
        }
    }
}
