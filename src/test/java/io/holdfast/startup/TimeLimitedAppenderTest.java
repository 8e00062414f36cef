package io.holdfast.startup;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TimeLimitedAppenderTest {

    private final LoggerContext context = new LoggerContext();
    private final Logger log = context.getLogger("test");
    private final CompletableFuture<Void> writing = new CompletableFuture<>();
    private final CompletableFuture<Void> reader = new CompletableFuture<>();
    private final List<String> lines = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        reader.complete(null);
        log.detachAndStopAllAppenders();
    }

    @Test
    void recordIsWrittenBeforeTheCallReturnsEvenOnAnInterruptedThread() {
        start(Duration.ofMinutes(1));
        reader.complete(null);

        Thread.currentThread().interrupt();
        log.error("stopping");

        assertThat(Thread.interrupted()).isTrue();
        assertThat(lines).containsExactly("stopping");
    }

    @Test
    void blockedOutputStopsNoCallerAndLosesOnlyTheOldestRecords() {
        start(Duration.ofMillis(100));
        log.info("first");
        writing.join();

        for (int line = 0; line < TimeLimitedAppender.BACKLOG_MAX + 2; line++) {
            log.info("line {}", line);
        }
        log.error("stopping");
        reader.complete(null);

        Eventually.until(() -> lines.contains("stopping"));
        assertThat(lines.get(1)).startsWith("3 log records were dropped");
        assertThat(lines.get(2)).isEqualTo("line 3");
    }

    @Test
    void blockedOutputDoesNotPreventTheShutdown() {
        start(Duration.ofMillis(1));
        log.error("stopping");

        log.detachAndStopAllAppenders();

        assertThat(lines).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONSOLE", "FILE"})
    void noOutputOfSpringBootBlocksACaller(String name) {
        var output = blockedOutput();
        output.setName(name);
        log.addAppender(output);
        LogOutputInitializer.limit(log);

        log.warn("impaired");
        reader.complete(null);

        Eventually.until(() -> lines.contains("impaired"));
    }

    private void start(Duration timeout) {
        var appender = new TimeLimitedAppender(blockedOutput(), timeout);
        appender.start();
        log.addAppender(appender);
    }

    private Appender<ILoggingEvent> blockedOutput() {
        context.setMDCAdapter(new LogbackMDCAdapter());
        var output = new UnsynchronizedAppenderBase<ILoggingEvent>() {
            @Override
            protected synchronized void append(ILoggingEvent event) {
                writing.complete(null);
                reader.join();
                lines.add(event.getFormattedMessage());
            }

            @Override
            public synchronized void stop() {
                super.stop();
            }
        };
        output.setContext(context);
        output.start();
        return output;
    }
}
