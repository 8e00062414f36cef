package io.holdfast.startup;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.logging.LogFile;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Reports an unwritable log file in one line, before Logback prints a stack trace. The node runs without the file. */
public final class LogFileCheck implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

    private final PrintStream err;

    public LogFileCheck(PrintStream err) {
        this.err = err;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        check(event.getEnvironment());
    }

    void check(ConfigurableEnvironment environment) {
        var configured = LogFile.get(environment);
        if (configured == null) {
            return;
        }
        var file = Path.of(configured.toString()).toAbsolutePath();
        try {
            Files.createDirectories(file.resolveSibling("").normalize());
            Files.write(file, new byte[0], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            err.printf(
                    "holdfast: cannot write the log file %s (%s), so the log goes only to the console; set %s to a writable file%n",
                    file, e, LogFile.FILE_NAME_PROPERTY);
            var none = Map.<String, Object>of(LogFile.FILE_NAME_PROPERTY, "", LogFile.FILE_PATH_PROPERTY, "");
            environment.getPropertySources().addFirst(new MapPropertySource("withoutLogFile", none));
        }
    }

    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER - 1;
    }
}
