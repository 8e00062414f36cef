package io.holdfast.startup;

import ch.qos.logback.classic.Logger;
import java.time.Duration;
import java.util.List;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/** Wraps Spring Boot's appenders, whatever their format, in a {@link TimeLimitedAppender}. */
final class LogOutputInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    private static final Duration TIMEOUT = Duration.ofMillis(200);

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
            limit(root);
        }
    }

    static void limit(Logger root) {
        for (var name : List.of("CONSOLE", "FILE")) {
            var output = root.getAppender(name);
            if (output != null) {
                var limited = new TimeLimitedAppender(output, TIMEOUT);
                limited.start();
                root.addAppender(limited);
                root.detachAppender(output);
            }
        }
    }
}
