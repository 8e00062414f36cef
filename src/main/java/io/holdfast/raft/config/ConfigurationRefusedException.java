package io.holdfast.raft.config;

import org.springframework.boot.ExitCodeGenerator;

/** An invalid configuration property; the message suggests a valid value. The process exits with {@link #EXIT_CODE}. */
public final class ConfigurationRefusedException extends IllegalArgumentException implements ExitCodeGenerator {

    public static final int EXIT_CODE = 78;

    private static final long serialVersionUID = 1L;

    public ConfigurationRefusedException(String message) {
        super(message);
    }

    @Override
    public int getExitCode() {
        return EXIT_CODE;
    }
}
