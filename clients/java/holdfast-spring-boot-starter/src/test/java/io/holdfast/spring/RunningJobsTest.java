package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.client.FakeNode;
import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.Holdfast;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

/** Tests what happens to running work at shutdown and when its lock is lost. */
@Timeout(120)
class RunningJobsTest {

    @AutoClose
    private final FakeNode node = new FakeNode();

    private final ApplicationContextRunner application = Applications.connectedTo(node.address());
    private final CountDownLatch started = new CountDownLatch(1);
    private final CountDownLatch finish = new CountDownLatch(1);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    RunningJobsTest() throws IOException {}

    /** SLF4J returns a substitute while another test is initializing it. */
    private static Logger logger() {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> LoggerFactory.getLogger(HoldfastLockProvider.class) instanceof Logger);
        return (Logger) LoggerFactory.getLogger(HoldfastLockProvider.class);
    }

    @BeforeEach
    void captureLog() {
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger().addAppender(log);
    }

    @AfterEach
    void cleanUp() {
        finish.countDown();
        logger().detachAppender(log);
    }

    /** Runs a job until {@link #finish} opens. The result is whether the job was interrupted. */
    private Future<Boolean> startJob(ApplicationContext context, String name, Duration atMost)
            throws InterruptedException {
        var executor = new DefaultLockingTaskExecutor(context.getBean(LockProvider.class));
        var lock = new LockConfiguration(Instant.now(), name, atMost, Duration.ZERO);
        var wasInterrupted = new AtomicBoolean();
        Runnable work = () -> {
            started.countDown();
            try {
                finish.await();
            } catch (InterruptedException e) {
                wasInterrupted.set(true);
                Thread.currentThread().interrupt();
            }
        };
        var job = new FutureTask<>(() -> {
            executor.executeWithLock(work, lock);
            assertThat(Thread.interrupted())
                    .as("interrupt status after the job")
                    .isFalse();
            return wasInterrupted.get();
        });
        new Thread(job).start();
        started.await();
        return job;
    }

    private void closeWhileWorkRuns(ConfigurableApplicationContext context) {
        CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS).execute(finish::countDown);
        context.close();
    }

    private void assertReleasedBeforeTheSessionEnded() {
        assertThat(node.calls)
                .extracting(call -> call.method() + " " + call.target())
                .containsSubsequence("POST /api/v1/locks/report/release", "DELETE /api/v1/sessions/s1");
    }

    private void awaitLog(String text) {
        await().atMost(Duration.ofMinutes(1))
                .until(() -> log.list.stream()
                        .anyMatch(event -> event.getFormattedMessage().contains(text)));
    }

    @Test
    void clientClosesAfterAnExecutorThatAwaitsItsTasks() {
        var executor = new ThreadPoolTaskExecutor();
        executor.setWaitForTasksToCompleteOnShutdown(true);
        executor.setAwaitTerminationSeconds(60);
        application
                .withBean(ThreadPoolTaskExecutor.class, () -> executor)
                .withPropertyValues("holdfast.client.shutdown-timeout=0s")
                .run(context -> {
                    var lock = context.getBean(Holdfast.class).locks().lock("report");
                    var task = executor.submit(() -> {
                        lock.lock();
                        started.countDown();
                        finish.await();
                        lock.unlock();
                        return null;
                    });
                    started.await();
                    closeWhileWorkRuns(context);
                    task.get();
                });
        assertReleasedBeforeTheSessionEnded();
    }

    @Test
    void shutdownWaitsForAJobThatNoExecutorAwaits() {
        application.withPropertyValues("holdfast.client.shutdown-timeout=1m").run(context -> {
            var interrupted = startJob(context, "report", Duration.ofHours(1));
            closeWhileWorkRuns(context);
            assertThat(interrupted.get()).isFalse();
        });
        assertReleasedBeforeTheSessionEnded();
    }

    @Test
    void shutdownTimeoutInterruptsTheJobWithoutReleasingItsLock() {
        application.withPropertyValues("holdfast.client.shutdown-timeout=0s").run(context -> {
            var interrupted = startJob(context, "report", Duration.ofHours(1));
            context.close();
            assertThat(interrupted.get()).isTrue();
        });
        assertThat(node.calls("/release")).isEmpty();
        assertThat(node.calls("DELETE /api/v1/sessions/s1")).isEmpty();
    }

    @Test
    void jobThatLosesItsLockIsLoggedAndInterrupted() {
        endSessionOnceStarted();
        application.run(context -> assertThat(
                        startJob(context, "export", Duration.ofHours(1)).get())
                .isTrue());
        awaitLog("Job export lost its lock; interrupting thread");
    }

    @Test
    void directCallerOfTheProviderIsNotInterrupted() {
        endSessionOnceStarted();
        application.run(context -> {
            context.getBean(LockProvider.class)
                    .lock(new LockConfiguration(Instant.now(), "direct", Duration.ofHours(1), Duration.ZERO));
            started.countDown();
            awaitLog("Job direct lost its lock; another instance");
            assertThat(Thread.interrupted()).isFalse();
        });
    }

    @Test
    void jobThatExceedsLockAtMostForIsLoggedButNotInterrupted() {
        node.on(
                "/acquire",
                Answer.json(200, Map.of("lock", "slow", "state", "HELD", "token", "1", "leaseMillis", 200)));
        application.run(context -> {
            var interrupted = startJob(context, "slow", Duration.ofMillis(200));
            awaitLog("Job slow exceeded lockAtMostFor");
            finish.countDown();
            assertThat(interrupted.get()).isFalse();
        });
    }

    @Test
    void jobOutlastsAnOutageThatEndsTheRegularSession() {
        application.withPropertyValues("holdfast.client.session.ttl=3s").run(context -> {
            var interrupted = startJob(context, "report", Duration.ofHours(1));
            var client = context.getBean(Holdfast.class);
            client.locks().lock("regular").lock();
            node.on("/keepalive", call -> Answer.NONE);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> !client.statistics().isSessionAlive());
            finish.countDown();
            assertThat(interrupted.get()).isFalse();
        });
        assertThat(node.calls("POST /api/v1/sessions").get(0).text()).contains("\"ttl\":\"3600000ms\"");
        assertReleasedBeforeTheSessionEnded();
    }

    private void endSessionOnceStarted() {
        node.on("/events", call -> {
            await().atMost(Duration.ofMinutes(1)).until(() -> started.getCount() == 0);
            return Answer.problem(410, "session-gone");
        });
    }
}
