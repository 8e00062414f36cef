package io.holdfast.client;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** A fair counting semaphore that is shared by all clients of the cluster. */
public final class SharedSemaphore {

    private final ClientContext context;
    private final Locks locks;
    private final String name;

    SharedSemaphore(ClientContext context, Locks locks, String name) {
        this.context = context;
        this.locks = locks;
        this.name = name;
    }

    /** Returns the name of the semaphore. */
    public String name() {
        return name;
    }

    /** Creates the semaphore or changes its size. Shrinking it does not revoke permits that are held. */
    public void define(int permits) {
        context.cluster().send(Request.put(Request.path("semaphores", name), Map.of("permits", permits)));
    }

    /**
     * Acquires the given number of permits, all or none.
     *
     * @param wait the maximum time to wait
     * @return the permits, or empty if the wait timed out
     */
    public Optional<Permits> tryAcquire(int permits, Duration wait) throws InterruptedException {
        var endpoints = new Acquisition.Endpoints(
                Request.path("semaphores", name, "acquire"),
                Request.path("semaphores", name, "tickets"),
                "permits-exhausted");
        var owner = locks.newOwner();
        return Optional.ofNullable(new Acquisition(context, endpoints, owner, Wait.of(wait))
                .acquire(
                        Map.of("owner", owner.name(), "permits", permits),
                        granted -> new Permits(context, granted, name)));
    }

    /** Acquires the given number of permits, waiting without a time limit. */
    public Permits acquire(int permits) throws InterruptedException {
        return tryAcquire(permits, Wait.FOREVER).orElseThrow();
    }
}
