package io.holdfast.security;

import io.github.resilience4j.ratelimiter.RateLimiter;
import io.github.resilience4j.ratelimiter.RateLimiterConfig;
import io.holdfast.core.UsageReport;
import io.holdfast.web.Api;
import io.holdfast.web.BatchAccount;
import io.holdfast.web.Caller;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.routing.LogPositions;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.web.servlet.HandlerMapping;

/**
 * Writes the audit trail: each mutation and backup on the node that carries it out, each rejection on the node that rejects. A
 * separate thread writes the records from a bounded queue. Requests block only when the queue is full, so no record is
 * lost; only rejections of unauthenticated requests are left out above a rate limit. While the file cannot be written,
 * the thread keeps retrying, and the node refuses the operations that it would have to record.
 */
final class AuditTrail implements Audit, SmartLifecycle {

    private static final String OPERATION = AuditTrail.class.getName();
    private static final int QUEUE_MAX = 8_192;
    private static final int BATCH_MAX = 1_024;

    /** How long the writer collects records, so that a busy node writes in batches. */
    private static final long GATHER_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** How often an idle writer checks whether to stop. An interrupt would close the file and lose records. */
    private static final long STOP_CHECK_MILLIS = 250;

    private static final long RETRY_MILLIS = 250;
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final int FORBIDDEN = 403;
    private static final int UNAUTHENTICATED_PER_SECOND = 20;

    /** Frequent operations that change no data, although they are not a GET. */
    private static final Set<String> UNRECORDED = Set.of("keepSessionAlive", "getCacheEntries", "pollCacheLease");

    /** The only read that is recorded, because it exports all data. */
    private static final String BACKUP = "getBackup";

    /** A receipt is a bearer credential, so it is not recorded. */
    private static final String RECEIPT = "receipt";

    /** A whole key, which a caller may send by mistake in place of its id. The group omits the secret. */
    private static final Pattern API_KEY = Pattern.compile("(hf_[0-9a-f]{16})_[\\w-]{43}");

    private static final Logger LOG = LoggerFactory.getLogger(AuditTrail.class);

    private final AuditFile file;
    private final Clock clock;
    private final RateLimiter unauthenticated = RateLimiter.of(
            "strangers",
            RateLimiterConfig.custom()
                    .limitForPeriod(UNAUTHENTICATED_PER_SECOND)
                    .limitRefreshPeriod(Duration.ofSeconds(1))
                    .timeoutDuration(Duration.ZERO)
                    .build());
    private final BlockingQueue<AuditLine> queue = new ArrayBlockingQueue<>(QUEUE_MAX);
    private @Nullable Thread writer;
    private volatile boolean running;
    private volatile @Nullable String error;

    /** When the write in progress began; null between writes. */
    private volatile @Nullable Long batchNanos;

    AuditTrail(AuditFile file, Clock clock) {
        this.file = file;
        this.clock = clock;
    }

    @Override
    public @Nullable String failure() {
        var known = error;
        var began = batchNanos;
        return known == null && began != null && System.nanoTime() - began > STALL_NANOS
                ? "a write does not complete"
                : known;
    }

    @Override
    public void begin(HttpServletRequest request, String operation) {
        request.setAttribute(OPERATION, operation);
        if (isRecorded(request) && !acceptsRecords()) {
            throw new ProblemException(Problem.of(
                            ProblemType.NO_LEADER,
                            "this node cannot write its audit trail and therefore accepts no changes; use another node")
                    .retryAfterSeconds(1));
        }
    }

    /** The queue bridges a stalled write, because all nodes may share the volume. */
    private boolean acceptsRecords() {
        return error == null && (failure() == null || queue.remainingCapacity() > 0);
    }

    private static boolean isRecorded(HttpServletRequest request) {
        boolean isRead =
                request.getMethod().equals("GET") || request.getMethod().equals("HEAD");
        return isRead ? operation(request).equals(BACKUP) : !UNRECORDED.contains(operation(request));
    }

    @Override
    public void end(HttpServletRequest request, HttpServletResponse response) {

        var operation = operation(request);
        var items = BatchAccount.outcomes(request);
        if (!items.isEmpty()) {
            items.forEach(item -> enqueue(line(Caller.of(request), item)));
        } else if (isRecorded(request) || (response.getStatus() == FORBIDDEN && acceptsRecords())) {
            enqueue(line(request, Caller.of(request), operation, response.getStatus(), "", response));
        }
    }

    @Override
    public void refused(HttpServletRequest request, Caller caller, ProblemType why) {
        // Otherwise unauthenticated requests could fill the trail until important records are rotated out.
        if (why.equals(ProblemType.UNAUTHENTICATED) && !unauthenticated.acquirePermission()) {
            return;
        }
        // The room in the queue is kept for operations that were carried out.
        if (acceptsRecords()) {
            enqueue(line(request, caller, operation(request), why.status(), why.code(), null));
        }
    }

    private static String operation(HttpServletRequest request) {
        return request.getAttribute(OPERATION) instanceof String operation ? operation : "";
    }

    private AuditLine line(
            HttpServletRequest request,
            Caller caller,
            String operation,
            int status,
            String code,
            @Nullable HttpServletResponse response) {
        var given = request.getHeader(Api.IDEMPOTENCY_KEY);
        var generated = response == null ? null : response.getHeader(Api.IDEMPOTENCY_KEY);
        var key = given != null ? given : generated == null ? "" : generated;
        return new AuditLine(
                clock.instant(),
                caller.principal(),
                caller.keyId(),
                caller.address(),
                key,
                operation.isEmpty() ? request.getMethod() : operation,
                object(request),
                status,
                code,
                LogPositions.of(request));
    }

    private AuditLine line(Caller caller, BatchAccount.Outcome item) {
        return new AuditLine(
                clock.instant(),
                caller.principal(),
                caller.keyId(),
                caller.address(),
                item.key(),
                item.operation(),
                item.object(),
                item.status(),
                item.code(),
                item.position());
    }

    /** The resource names in the path, and those that the operation has found in the body. */
    private static String object(HttpServletRequest request) {
        var named = new ArrayList<String>();
        if (request.getAttribute(HandlerMapping.URI_TEMPLATE_VARIABLES_ATTRIBUTE) instanceof Map<?, ?> variables) {
            new TreeMap<>(variables).forEach((name, value) -> {
                if (!RECEIPT.equals(name)) {
                    named.add(name + "=" + Caller.noted(String.valueOf(value)));
                }
            });
        }
        if (request.getAttribute(Caller.OBJECTS) instanceof String objects) {
            named.add("names=" + objects);
        }
        var object =
                named.isEmpty() && operation(request).isEmpty() ? request.getRequestURI() : String.join(" ", named);
        return object.contains("hf_") ? API_KEY.matcher(object).replaceAll("$1") : object;
    }

    private void enqueue(AuditLine line) {

        try {
            queue.put(line);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void start() {
        running = true;
        writer = Thread.ofPlatform().daemon().name("audit").start(this::write);
    }

    private void write() {
        var lines = new ArrayList<AuditLine>();
        try {
            while (running || !queue.isEmpty()) {
                var first = queue.poll(STOP_CHECK_MILLIS, TimeUnit.MILLISECONDS);
                if (first != null) {
                    lines.add(first);
                    LockSupport.parkNanos(GATHER_NANOS);
                    queue.drainTo(lines, BATCH_MAX);
                    append(lines);
                    lines.clear();
                }
            }
        } catch (IOException | InterruptedException e) {
            error = e.toString();
            LOG.error("the last {} records of the audit trail are lost", lines.size() + queue.size(), e);
            queue.clear();
        }
    }

    /** Retries until the lines are written, or the node stops. */
    private void append(List<AuditLine> lines) throws IOException, InterruptedException {
        batchNanos = System.nanoTime();
        while (true) {
            try {
                file.append(lines);
                batchNanos = null;
                error = null;
                return;
            } catch (IOException e) {
                if (!running) {
                    throw e;
                }
                if (error == null) {
                    LOG.error("the audit trail cannot be written: this node refuses changes until it can", e);
                }
                error = e.toString();
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }

    @Override
    public void stop() {
        running = false;
        var thread = writer;
        try {
            if (thread != null) {
                thread.join();
            }
            file.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            LOG.error("the audit trail could not be closed", e);
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Starts before the web server, and so stops after it. */
    @Override
    public int getPhase() {
        return 0;
    }

    @Override
    public double retentionSeconds() {
        return file.retentionSeconds(clock.millis());
    }

    @Override
    public void reportUsage(UsageReport report) {
        file.reportUsage(report);
    }
}
