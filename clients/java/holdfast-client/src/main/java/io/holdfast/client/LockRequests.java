package io.holdfast.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Builds and sends the requests that acquire, extend, convert and release locks. */
final class LockRequests {

    private static final String BUSY = "lock-held";

    private final ClientContext context;
    private final ClientCounters counters;
    private final LockBatches batches;

    LockRequests(ClientContext context, ClientCounters counters) {
        this.context = context;
        this.counters = counters;
        batches = new LockBatches(context.cluster(), context.background());
    }

    /**
     * Acquires all of the locks or none.
     *
     * @param obstacles receives the current holders whenever the server reports them
     * @return null if the wait timed out
     */
    Hold acquire(Set<String> locks, LockOptions options, LockOwner owner, Wait wait, Consumer<LockObstacle> obstacles)
            throws InterruptedException {
        var members = options.members();
        members.put("owner", owner.name());
        if (locks.size() > 1) {
            members.put(
                    "locks", locks.stream().map(lock -> Map.of("name", lock)).toList());
        }
        Hold hold = null;
        try {
            var acquisition = acquisition(path(locks, "acquire"), owner, wait);
            if (locks.size() == 1 && !owner.isShared()) {
                acquisition.use(
                        new BatchedTickets(context, batches, locks.iterator().next(), owner));
            }
            hold = acquisition
                    .leased(options.lease)
                    .onBlocked(response -> obstacles.accept(LockObstacle.of(String.join(", ", locks), response)))
                    .acquire(members, granted -> hold(granted, options.mode));
            return hold;
        } finally {
            counters.onAttempt(wait, hold);
        }
    }

    private Acquisition acquisition(String path, LockOwner owner, Wait wait) {
        return new Acquisition(context, new Acquisition.Endpoints(path, Request.path("tickets"), BUSY), owner, wait);
    }

    private Hold hold(Acquisition.Granted granted, LockMode mode) {
        var hold = new Hold(context, granted, this, mode);
        long lease = granted.response().number("leaseMillis", 0);
        if (lease > 0) {
            hold.lease(granted.sentNanos() + TimeUnit.MILLISECONDS.toNanos(lease));
        }
        return hold;
    }

    private static String path(Set<String> locks, String action) {
        return locks.size() == 1
                ? Request.path("locks", locks.iterator().next(), action)
                : Request.path("locks", action + "-all");
    }

    /** Returns the request members that identify some locks of a hold. */
    private static Map<String, Object> identify(Hold hold, Map<String, Long> tokens) {
        var body = new LinkedHashMap<String, Object>();
        body.put("session", hold.session.id);
        body.put("owner", hold.owner.name());
        if (tokens.size() == 1) {
            body.put("token", Long.toUnsignedString(tokens.values().iterator().next()));
        } else {
            body.put(
                    "locks",
                    tokens.entrySet().stream()
                            .map(lock -> Map.of("name", lock.getKey(), "token", Long.toUnsignedString(lock.getValue())))
                            .toList());
        }
        return body;
    }

    /** Identifies a hold once its tokens are certain: an abandoned conversion may still change them. */
    private Map<String, Object> identify(Hold hold, Wait wait) throws InterruptedException {
        hold.requireHeld();
        context.cleanups().await(hold.session, hold.owner.name(), wait);
        return identify(hold, hold.tokens());
    }

    /** @param minHold the new minimum hold time of a single lock; zero leaves it unchanged */
    void extend(Hold hold, Duration lease, Duration minHold, Wait wait) throws InterruptedException {
        extend(hold, lease, minHold, wait, UnaryOperator.identity());
    }

    void extend(Hold hold, Duration lease, Duration minHold, Wait wait, UnaryOperator<Request> attempt)
            throws InterruptedException {
        var body = identify(hold, wait);
        body.put("lease", Request.duration(lease));
        if (!minHold.isZero()) {
            body.put("minHold", Request.duration(minHold));
        }
        long sent = System.nanoTime();
        try {
            var request = Request.post(path(hold.locks(), "extend"), body).inBulkhead("leases");
            context.cluster().send(attempt.apply(request), wait);
        } catch (HoldfastException e) {
            if (e instanceof OutcomeUnknownException && !hold.hasLease()) {
                hold.lease(sent + lease.toNanos()); // the server may have started the lease
            }
            throw hold.lossOr(e);
        }
        hold.lease(sent + lease.toNanos());
    }

    boolean convert(Hold hold, LockMode mode, Wait wait) throws InterruptedException {
        var acquisition = acquisition(Request.path("locks", hold.onlyLock(), "convert"), hold.owner, wait);
        wait.checkInterrupt();
        try {
            do {
                var body = identify(hold, wait);
                body.put("to", mode);
                body.put("wait", Request.duration(wait.remaining(Acquisition.WAIT_MAX)));
                var granted = acquisition.request(hold.session, body, late -> hold.update(late, mode));
                if (granted != null) {
                    hold.update(granted, mode);
                }
            } while (hold.mode() != mode && !wait.isOver());
        } catch (InterruptedException e) {
            if (hold.mode() != mode) {
                throw e;
            }
            Thread.currentThread().interrupt(); // the conversion was granted before it could be cancelled
        } catch (HoldfastException e) {
            if (!e.code().equals(BUSY)) {
                throw hold.lossOr(e);
            }
        }
        return hold.mode() == mode;
    }

    Change release(Hold hold, Map<String, Long> tokens) {
        var body = identify(hold, tokens);
        body.put("all", !hold.owner.isShared());
        return tokens.size() == 1
                ? batches.release(tokens.keySet().iterator().next(), body)
                : Change.of(context.cluster(), Request.post(path(tokens.keySet(), "release"), body));
    }

    /** Releases the locks one by one, because the server rejects a joint release if one of them was lost. */
    void releaseEach(Hold hold) {
        var cleanups = context.cleanups();
        hold.tokens().forEach((lock, token) -> {
            var release = release(hold, Map.of(lock, token));
            try {
                release.send();
            } catch (HoldfastException e) {
                if (e.status() != 409) {
                    cleanups.submit(hold.session, hold.owner.name(), () -> cleanups.send(hold.session, release));
                }
            }
        });
    }
}
