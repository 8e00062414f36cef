package io.holdfast.embedded;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.micrometer.core.instrument.binder.logging.LogbackMetrics;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;
import org.springframework.beans.factory.config.YamlPropertiesFactoryBean;
import org.springframework.core.io.ClassPathResource;

/**
 * The log of an embedded node: the records of the thread that creates it, and of all threads that descend from that
 * one. Logging is global, so it is configured once, with the server's levels and pattern.
 */
final class NodeLog implements AutoCloseable {

    private static final String LEVEL = "logging.level.";
    private static final InheritableThreadLocal<NodeLog> CURRENT = new InheritableThreadLocal<>();

    static {
        configure((LoggerContext) LoggerFactory.getILoggerFactory());
    }

    private volatile @Nullable Consumer<String> target;

    NodeLog(Consumer<String> target) {
        this.target = target;
        CURRENT.set(this);
    }

    private static void configure(LoggerContext logback) {
        var yaml = new YamlPropertiesFactoryBean();
        yaml.setResources(new ClassPathResource("application.yaml"));
        var settings = yaml.getObject();
        logback.reset();
        for (var name : settings.stringPropertyNames()) {
            if (name.startsWith(LEVEL)) {
                logback.getLogger(name.substring(LEVEL.length())).setLevel(Level.toLevel(settings.getProperty(name)));
            }
        }
        // Tomcat mistakes the threads of other nodes for leaks.
        logback.getLogger("org.apache.catalina.loader").setLevel(Level.ERROR);

        var layout = new PatternLayout();
        layout.setContext(logback);
        layout.setPattern(settings.getProperty("logging.pattern.console"));
        layout.start();
        var appender = new UnsynchronizedAppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                write(layout.doLayout(event));
            }
        };
        appender.setContext(logback);
        appender.start();
        logback.getLogger("root").addAppender(appender);
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
    }

    private static void write(String record) {
        var log = CURRENT.get();
        var target = log == null ? null : log.target;
        if (target == null) {
            System.out.print(record);
        } else {
            target.accept(record);
        }
    }

    /** Threads of shared pools outlive the node; their later records go to the standard output. */
    @Override
    public void close() {
        target = null;
        // Micrometer never removes its listener, which refers to the node's meters. It matters only after a reset.
        var logback = (LoggerContext) LoggerFactory.getILoggerFactory();
        synchronized (NodeLog.class) {
            logback.getCopyOfListenerList().stream()
                    .filter(listener ->
                            listener != null && listener.getClass().getEnclosingClass() == LogbackMetrics.class)
                    .forEach(logback::removeListener);
        }
    }
}
