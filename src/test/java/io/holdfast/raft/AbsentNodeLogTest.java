package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.ShippedSettings;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** The log output of the other nodes while one node is down, at the default log levels. */
@Slow
@Isolated
class AbsentNodeLogTest {

    /** Long enough for Ratis to repeat its warnings. */
    private static final long ABSENCE_MILLIS = 8_000;

    private final LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Map<String, @Nullable Level> levelsBefore = new HashMap<>();
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getLoggerName() + " " + event.getFormattedMessage());
        }
    };

    @TempDir
    private Path data;

    @BeforeEach
    void logAsANodeDoes() throws IOException {
        setLevel("org.apache.ratis", null);
        ShippedSettings.logLevels().forEach((name, level) -> setLevel(name, Level.valueOf(level)));
        appender.setContext(context);
        appender.start();
        root.addAppender(appender);
    }

    private void setLevel(String name, @Nullable Level level) {
        var logger = context.getLogger(name.equals("root") ? Logger.ROOT_LOGGER_NAME : name);
        levelsBefore.put(logger.getName(), logger.getLevel());
        logger.setLevel(level);
    }

    @AfterEach
    void logAsBefore() {
        root.detachAppender(appender);
        levelsBefore.forEach((name, level) -> context.getLogger(name).setLevel(level));
    }

    @Test
    void eachNodeLogsOneLineWhenAPeerFailsAndOneWhenItReturns() throws Exception {
        try (var cluster = LocalCluster.open(data, 3, 2).startAll()) {
            var gone = cluster.followers().getLast();
            cluster.awaitContact();
            Eventually.until(() -> registrations(gone) == 3, () -> "not registered: " + lines);
            // Both peers report the first contact, and the return after each failure.
            Eventually.until(() -> reports(gone, "ALIVE") == 2 + reports(gone, "FAILED"), lines::toString);
            lines.clear();

            cluster.stop(gone);
            Eventually.until(() -> about(gone).size() >= 2, () -> String.valueOf(lines));
            lines.removeIf(line -> !line.contains("state="));
            Thread.sleep(ABSENCE_MILLIS);

            assertThat(about(gone)).hasSize(2).allMatch(line -> line.contains("node=" + gone + " state=FAILED"));
            assertThat(lines)
                    .as("the engine may report elections, but not the absent node")
                    .noneMatch(line -> line.startsWith("org.apache.ratis") && line.contains(gone));

            lines.clear();
            cluster.start(gone);
            cluster.awaitReady(gone);
            Eventually.until(() -> about(gone).size() >= 2, () -> String.valueOf(lines));

            assertThat(about(gone)).hasSize(2).allMatch(line -> line.contains("node=" + gone + " state=ALIVE"));
            assertThat(registrations(gone))
                    .as("the node itself learns who is in the cluster; the others know")
                    .isLessThanOrEqualTo(1);
        }
    }

    private long reports(String node, String state) {
        return about(node).stream()
                .filter(line -> line.contains("state=" + state))
                .count();
    }

    private long registrations(String node) {
        return lines.stream()
                .filter(line -> line.contains("node=" + node + " peer=") && line.contains("standing="))
                .count();
    }

    private List<String> about(String node) {
        return lines.stream()
                .filter(line -> line.contains("state=") && line.contains("=" + node + " "))
                .toList();
    }
}
