package io.holdfast.raft.config;

import org.springframework.boot.ExitCodeGenerator;

/**
 * An invalid configuration property; the message says what to write instead. The process ends with {@link #EXIT_CODE}.
 */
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
