package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.logging.LogbackMetrics;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.junit.jupiter.api.Test;

class NotReadyLogFilterTest {

    @Test
    void anAppendToAStartingNodeDoesNotCountAsAnError() {
        var context = new LoggerContext();
        context.addTurboFilter(new NotReadyLogFilter());
        var registry = new SimpleMeterRegistry();
        try (var metrics = new LogbackMetrics(Tags.empty(), context)) {
            metrics.bindTo(registry);
            var logger = context.getLogger("org.apache.ratis.server.RaftServer$Division");

            logger.error("{}: Failed appendEntries* {}", "n1", "entries", new ServerNotReadyException("starting"));
            logger.error("{}: Failed appendEntries* {}", "n1", "entries", new IOException("disk"));

            assertThat(registry.get("logback.events")
                            .tag("level", "error")
                            .functionCounter()
                            .count())
                    .isEqualTo(1);
        }
    }

    @Test
    void requestFromAnEarlierLeaderIsNoWarningButOneFromASecondLeaderIs() {
        var context = new LoggerContext();
        context.addTurboFilter(new NotReadyLogFilter());
        var logger = context.getLogger("org.apache.ratis.server.RaftServer$Division");
        var logged = new ListAppender<ILoggingEvent>();
        logged.start();
        logger.addAppender(logged);
        var prefix = "{}: Failed to recognize {} as leader for {} since ";

        logger.warn(prefix + "peerTerm = {} < currentTerm = {}", "n1", "n3", "APPEND_ENTRIES", 1, 2);
        logger.warn(
                prefix + "current leader is {} (peerTerm = currentTerm = {})", "n1", "n3", "APPEND_ENTRIES", "n2", 2);

        assertThat(logged.list).singleElement().asString().contains("current leader is n2");
    }
}
