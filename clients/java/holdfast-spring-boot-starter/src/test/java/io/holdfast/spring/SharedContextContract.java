package io.holdfast.spring;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Tests that share one application, which is connected to a real node. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SharedContextContract {

    static final Duration WAIT = Duration.ofMinutes(1);

    ApplicationContext context;
    HoldfastTemplate template;

    private final CountDownLatch finished = new CountDownLatch(1);
    private Thread runner;

    abstract TestNode node();

    abstract ApplicationContextRunner configure(ApplicationContextRunner application);

    /** A runner closes its context on return, so it needs its own thread. */
    @BeforeAll
    void startApplication() {
        var started = new CompletableFuture<ApplicationContext>();
        var application = configure(node().application());
        runner = new Thread(() -> application.run(running -> {
            started.complete(running);
            finished.await();
        }));
        runner.setUncaughtExceptionHandler((thread, failure) -> started.completeExceptionally(failure));
        runner.start();
        context = started.join();
        template = context.getBean(HoldfastTemplate.class);
    }

    @AfterAll
    void stopApplication() throws InterruptedException {
        finished.countDown();
        runner.join();
    }
}
