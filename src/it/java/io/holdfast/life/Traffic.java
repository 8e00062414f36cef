package io.holdfast.life;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ServiceGap;
import io.holdfast.linearizability.EntrySpecification;
import io.holdfast.linearizability.GrantAudit;
import io.holdfast.linearizability.History;
import io.holdfast.linearizability.LinearizabilityChecker;
import io.holdfast.linearizability.QueueAudit;
import io.holdfast.linearizability.Verdict;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** Runs two applications, one with an API key and one with a token, and tracks which groups serve them. */
final class Traffic implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private interface Round {
        void run() throws InterruptedException, TimeoutException;
    }

    private final Application.Audits audits =
            new Application.Audits(new GrantAudit(), new QueueAudit(), new History<>(), new AtomicLong());

    private final List<Application> applications = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private final Queue<Exception> unexpected = new ConcurrentLinkedQueue<>();
    private volatile boolean paused;
    private volatile boolean closed;

    /** Restarts the applications with these addresses. */
    void connect(List<String> urls, SSLContext trust, Supplier<String> key, Supplier<String> token) {
        close();
        closed = false;
        var producer = new JavaApplication(new Application.Connection(0, urls, trust, key), audits);
        var consumer = new JavaApplication(new Application.Connection(1, urls, trust, token), audits);
        applications.addAll(List.of(producer, consumer));
        workers.add(new Worker("lock", List.of(Deployment.COORDINATION), false, producer::useLock));
        workers.add(new Worker("lock", List.of(Deployment.COORDINATION), true, consumer::useLock));
        workers.add(new Worker("cache", Deployment.GROUPS, false, producer::useCache));
        workers.add(new Worker("cache", Deployment.GROUPS, true, consumer::useCache));
        for (var group : Deployment.DATA_GROUPS) {
            var queue = Deployment.queueIn(group, "jobs");
            workers.add(new Worker("send in " + group, List.of(group), false, () -> producer.send(queue)));
            workers.add(new Worker("receive in " + group, List.of(group), true, () -> consumer.receive(queue)));
        }
        workers.add(new Worker("publish", Deployment.GROUPS, false, producer::publish));
        workers.add(new Worker("watch", Deployment.GROUPS, true, consumer::useWatch));
        for (var queue : Application.SUBSCRIPTIONS) {
            workers.add(new Worker("receive from " + queue, Deployment.GROUPS, true, () -> consumer.receive(queue)));
        }
        workers.forEach(worker -> worker.thread.start());
    }

    void setPaused(boolean pause) {
        paused = pause;
        workers.forEach(worker -> LockSupport.unpark(worker.thread));
    }

    /** Describes the operations on these groups that have not both begun and succeeded since the given time. */
    List<String> unserved(List<String> groups, boolean includingTokens, long sinceNanos) {
        return workers.stream()
                .filter(worker -> groups.containsAll(worker.groups) && (includingTokens || !worker.usesToken))
                .filter(worker -> worker.servedNanos - sinceNanos < 0)
                .map(worker -> worker.description() + ": " + worker.failure)
                .toList();
    }

    /** An operation that is being attempted without success. */
    record Stall(String operation, List<String> groups, long sinceNanos, String failure) {}

    /** The operations that have not succeeded for this long, although the applications are running. */
    List<Stall> stalls(Duration least) {
        long now = System.nanoTime();
        return workers.stream()
                .filter(_ -> !paused && !closed)
                .map(worker -> new Stall(worker.description(), worker.groups, worker.progressNanos, worker.failure))
                .filter(stall -> now - stall.sinceNanos() >= least.toNanos())
                .toList();
    }

    /** The longest time for which one of these groups completed no lock or queue operation. */
    Duration longestGap(List<String> groups, long sinceNanos) {
        long now = System.nanoTime();
        return groups.stream()
                .map(group -> workers.stream()
                        .filter(worker -> worker.groups.equals(List.of(group)))
                        .flatMap(worker -> worker.successNanos.stream())
                        .toList())
                .map(successes -> ServiceGap.longest(sinceNanos, now, successes).length())
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    void assertExclusion() {
        assertThat(audits.grants().findings())
                .as("violations of mutual exclusion")
                .isEmpty();
    }

    /** Stops the applications, drains the queues, checks all histories, and returns their sizes. */
    String conclude() throws InterruptedException {
        stopWorkers();
        long deadline = System.nanoTime() + Deployment.TIMEOUT.toNanos();
        while (!audits.messages().lost().isEmpty() && System.nanoTime() - deadline < 0) {
            workers.stream().filter(worker -> worker.name.startsWith("receive")).forEach(Worker::attempt);
            Thread.sleep(INTERVAL);
        }
        assertExclusion();
        assertThat(unexpected).as("undocumented exceptions of the client").isEmpty();
        assertThat(audits.grants().grants()).as("grants").isPositive();
        assertThat(audits.messages().findings())
                .as("violations of the queues' guarantees")
                .isEmpty();
        assertThat(new LinearizabilityChecker<>(new EntrySpecification())
                        .check(audits.entries().operations()))
                .isInstanceOf(Verdict.Linearizable.class);
        return "%d grants, %d messages, %d cache operations"
                .formatted(
                        audits.grants().grants(),
                        audits.messages().sent(),
                        audits.entries().completed());
    }

    private void stopWorkers() {
        closed = true;
        setPaused(false);
        Eventually.until(
                Deployment.TIMEOUT,
                "the applications to stop",
                () -> workers.stream().filter(worker -> worker.thread.isAlive()).count(),
                running -> running == 0);
    }

    @Override
    public void close() {
        stopWorkers();
        applications.forEach(Application::close);
        applications.clear();
        workers.clear();
    }

    /** Repeats one operation, which needs the given groups. */
    private final class Worker {

        private final String name;
        private final List<String> groups;
        private final boolean usesToken;
        private final Round round;
        private final Thread thread = Thread.ofVirtual().unstarted(this::repeat);
        private final Queue<Long> successNanos = new ConcurrentLinkedQueue<>();
        private volatile long servedNanos = System.nanoTime();
        private volatile String failure = "no response";

        /** When the operation last succeeded or was paused. */
        private volatile long progressNanos = System.nanoTime();

        Worker(String name, List<String> groups, boolean usesToken, Round round) {
            this.name = name;
            this.groups = groups;
            this.usesToken = usesToken;
            this.round = round;
        }

        private String description() {
            return name + (usesToken ? " with a token" : " with a key");
        }

        private void repeat() {
            while (!closed) {
                if (paused) {
                    progressNanos = System.nanoTime();
                } else {
                    attempt();
                }
                LockSupport.parkNanos(INTERVAL.toNanos());
            }
        }

        private void attempt() {
            long begun = System.nanoTime();
            try {
                round.run();
                progressNanos = System.nanoTime();
                successNanos.add(progressNanos);
                servedNanos = begun;
            } catch (RuntimeException | InterruptedException | TimeoutException e) {
                failure = e.toString();
                if (!(e instanceof TimeoutException)
                        && !e.getClass().getPackageName().equals("io.holdfast.client")) {
                    unexpected.add(e);
                }
                System.out.println(Instant.now() + " " + name + " failed: " + failure);
            }
        }
    }
}
