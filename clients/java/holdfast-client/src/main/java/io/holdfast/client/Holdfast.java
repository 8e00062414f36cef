package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A client of a Holdfast cluster. It is thread-safe; one instance per process is enough.
 *
 * <pre>{@code
 * try (Holdfast holdfast = Holdfast.connect("http://127.0.0.1:8081", "http://127.0.0.1:8082")) {
 *     HoldfastLock lock = holdfast.locks().lock("invoices.4711");
 *     lock.lock();
 *     try {
 *         ledger.write(entry, lock.token());
 *     } finally {
 *         lock.unlock();
 *     }
 * }
 * }</pre>
 */
public final class Holdfast implements AutoCloseable {

    private static final Duration STATUS_LIMIT = Duration.ofSeconds(3);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final BackgroundTasks background = new BackgroundTasks();
    private final ClientCounters counters = new ClientCounters();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicBoolean isFirstStatus = new AtomicBoolean(true);
    private final ClusterClient cluster;
    private final ClientContext context;
    private final Locks locks;
    private final Caches caches;
    private final Queues queues;

    Holdfast(
            ClusterClient cluster,
            Map<String, ?> session,
            String host,
            SendInterceptor sendInterceptor,
            LockObserver lockObserver,
            Duration cacheLimit,
            long localCopyBytes) {
        this.cluster = cluster;
        var process = processName(session.get("name"), host);
        queues = new Queues(cluster, background, sendInterceptor, process);
        var sessions = new Sessions(cluster, background, counters, session);
        context = new ClientContext(cluster, background, sessions, new Cleanups(cluster, background));
        locks = new Locks(new LockRequests(context, counters), host, lockObserver);
        var lease = new CopyLease(cluster, background, process, localCopyBytes);
        caches = new Caches(new CacheCircuitBreaker(cluster, background, cacheLimit), background, lease);
    }

    /** Returns a valid name, whatever the session and the host are called. */
    private static String processName(Object session, String host) {
        var name = (ProcessHandle.current().pid() + "@" + host + ":" + session).replaceAll("[^\\w.@:-]", "_");
        return name.substring(0, Math.min(name.length(), 128));
    }

    /** Creates a client with default settings and no API key. It connects when it is first used. */
    public static Holdfast connect(String... nodes) {
        return builder().nodes(nodes).build();
    }

    /** Returns a builder for a client with custom settings. */
    public static HoldfastBuilder builder() {
        return new HoldfastBuilder();
    }

    /** Returns the entry point for locks. */
    public Locks locks() {
        return locks;
    }

    /** Returns a handle to the named semaphore, without creating it. */
    public SharedSemaphore semaphore(String name) {
        return new SharedSemaphore(context, locks, name);
    }

    /** Returns the named election. Elections need not be created. */
    public Election election(String name) {
        return new Election(context, locks, name);
    }

    /** Returns the named member group. Groups need not be created. */
    public MemberGroup group(String name) {
        return new MemberGroup(context, name);
    }

    /** Returns a handle to the named queue, without creating it. */
    public MessageQueue queue(String name) {
        return queues.get(name);
    }

    /** Returns the named topic. Topics need not be created. */
    public Topic topic(String name) {
        return new Topic(context, queues, new TopicEndpoint(cluster, name, false, false, null));
    }

    /** Returns the queues that a query selects. The server searches and sorts them. */
    public List<QueueSummary> queues(QueueQuery query) {
        return Pages.read(cluster, Request.path("queues"), query.values.members()).stream()
                .map(QueueSummary::of)
                .toList();
    }

    /** Returns the topics that have subscriptions and whose names have the prefix, which may be empty. */
    public List<TopicSummary> topics(String prefix) {
        return Pages.read(cluster, Request.path("topics"), Map.of("prefix", prefix)).stream()
                .map(TopicSummary::of)
                .toList();
    }

    /** Creates a queue that belongs to this client's session. Its name is the prefix, {@code .tmp-} and a random part. */
    public TemporaryQueue temporaryQueue(String prefix, QueueSettings settings) {
        return TemporaryQueue.create(context, queues, prefix, settings);
    }

    /**
     * Creates a requester, whose replies arrive in a {@linkplain #temporaryQueue temporary queue} with this prefix. The
     * first request creates that queue.
     */
    public Requester requester(String prefix) {
        return new Requester(new TemporaryQueue(context, queues, prefix, QueueSettings.defaults()), background);
    }

    /** Returns the {@linkplain HoldfastBuilder#requestLimit time for which a request is retried}. */
    public Duration requestLimit() {
        return cluster.limit;
    }

    /** Returns a handle to the named cache, without creating it. */
    public SharedCache cache(String name) {
        return caches.get(name);
    }

    /**
     * Returns the state of the cluster as one node sees it.
     *
     * <p>A call has three seconds, and each attempt one second. A first TLS handshake can take longer, so if an attempt of
     * this client's first call times out, that call continues for the {@linkplain HoldfastBuilder#requestLimit request
     * limit}.
     *
     * @throws ClusterUnavailableException if no attempt succeeds in time
     */
    public ClusterStatus status() {
        boolean isFirst = isFirstStatus.getAndSet(false);
        var request = Request.get(Request.path("cluster"));
        try {
            return status(request.within(STATUS_LIMIT));
        } catch (ClusterUnavailableException e) {
            if (isFirst && request.hasTimedOut) {
                return status(request.within(cluster.limit));
            }
            throw e;
        }
    }

    private ClusterStatus status(Request request) {
        return ClusterStatus.of(cluster.send(request).json());
    }

    /**
     * Sends a request to an operation for which this client has no method, such as those for administration. It is retried
     * like any other, with one idempotency key. A node's definite response is returned even if it is a problem.
     *
     * @throws ClusterUnavailableException if no node processes the request in time
     * @throws OutcomeUnknownException if a change gets no definite response in time
     */
    public ApiResponse request(ApiRequest request) throws InterruptedException {
        return new ApiResponse(cluster.sendInterruptibly(request.toRequest()));
    }

    /** Returns this client's lock and session statistics. No request is sent. */
    public ClientStatistics statistics() {
        return counters.snapshot(context.sessions().isAlive());
    }

    /** Closes this client, waiting up to ten seconds for other threads; see {@link #close(Duration)}. */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /**
     * Closes this client and frees its threads and connections. Further calls have no effect, and further requests throw
     * {@link IllegalStateException}.
     *
     * <p>This method stops candidacies and watches, and waits until the locks, permits and leaderships that <em>other
     * threads</em> acquired have been released. Meanwhile only those threads can acquire more. It then ends the session,
     * which releases what the calling thread acquired and takes at most four more seconds.
     *
     * <p>If the wait times out or is interrupted, all grants are reported as lost and the session is left to expire. The
     * holders thus have the rest of its time to live to stop before another client gets their locks.
     *
     * @param timeout the maximum time to wait for other threads
     */
    public void close(Duration timeout) {
        Objects.requireNonNull(timeout, "timeout");
        if (closed.compareAndSet(false, true)) {
            try (background;
                    cluster) {
                background.stopLoops();
                caches.close();
                context.sessions().close(timeout);
            }
        }
    }
}
