package io.holdfast.cli;

import io.holdfast.cli.core.Formats;
import java.text.MessageFormat;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/** Prints the warnings of the Java client on standard error, each as one line. */
public final class WarningPrinter extends System.LoggerFinder implements System.Logger {

    @Override
    public System.Logger getLogger(String name, Module module) {
        return this;
    }

    @Override
    public String getName() {
        return "holdfast";
    }

    @Override
    public boolean isLoggable(Level level) {
        return level.getSeverity() >= Level.WARNING.getSeverity();
    }

    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable cause) {
        if (isLoggable(level)) {
            System.err.println(
                    "holdfast: warning: " + Formats.printable(message + (cause == null ? "" : ": " + cause)));
        }
    }

    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, String format, Object @Nullable ... values) {
        if (isLoggable(level)) {
            log(level, bundle, values == null ? format : MessageFormat.format(format, values), (Throwable) null);
        }
    }
}
