package io.holdfast.raft.ratis;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Drops the error that Ratis logs when a leader sends entries to a replica that is starting or closed. The leader retries,
 * and a closed replica is detected elsewhere, but the alert for logged errors would fire. Also drops its warning about
 * a request from the leader of an earlier term, which any leadership transfer can cause.
 *
 * <p>Spring creates it by its name and runs it before any bean exists, so that the counter of log events, a filter as
 * well, comes after it.
 */
final class NotReadyLogFilter extends TurboFilter
        implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    @Override
    public void initialize(ConfigurableApplicationContext application) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context
                && context.getTurboFilterList().stream().noneMatch(NotReadyLogFilter.class::isInstance)) {
            context.addTurboFilter(this);
        }
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] parameters,
            @Nullable Throwable failure) {
        // With several arguments, the exception is the last of them, and Logback looks for it only after its filters.
        Object cause = parameters == null || parameters.length == 0 ? failure : parameters[parameters.length - 1];
        boolean isFromEarlierTerm = format != null && format.endsWith("since peerTerm = {} < currentTerm = {}");
        return cause instanceof ServerNotReadyException || isFromEarlierTerm ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
