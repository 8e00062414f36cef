package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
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
}
