package io.holdfast.startup;

import ch.qos.logback.classic.Logger;
import java.time.Duration;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/** Wraps Spring Boot's console appender, whatever its format, in a {@link TimeLimitedAppender}. */
final class ConsoleLogInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    private static final Duration TIMEOUT = Duration.ofMillis(200);

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
            var console = root.getAppender("CONSOLE");
            if (console != null) {
                var limited = new TimeLimitedAppender(console, TIMEOUT);
                limited.start();
                root.addAppender(limited);
                root.detachAppender(console);
            }
        }
    }
}
