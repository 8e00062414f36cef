package io.holdfast.testing;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Collects the lines that the current thread writes to one logger, each as its level and message. */
public final class LogCapture extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    private final Thread thread = Thread.currentThread();
    private final List<String> lines = new ArrayList<>();
    private final Logger logger;
    private final Level previousLevel;

    /** Changes the level of the logger until it is closed, so the test must be {@code @Isolated}. */
    public LogCapture(String name, Level level) {
        logger = (Logger) LoggerFactory.getLogger(name);
        previousLevel = logger.getLevel();
        logger.setLevel(level);
        start();
        logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (Thread.currentThread().equals(thread)) {
            lines.add(event.getLevel() + " " + event.getFormattedMessage());
        }
    }

    public List<String> lines() {
        return lines;
    }

    @Override
    public void close() {
        logger.detachAppender(this);
        logger.setLevel(previousLevel);
    }
}
