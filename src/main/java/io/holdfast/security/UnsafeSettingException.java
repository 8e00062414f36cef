package io.holdfast.security;

import org.springframework.boot.ExitCodeGenerator;

/**
 * Thrown at startup when a setting would leave the node unprotected; the message says which setting to change. The
 * process exits with {@link #EXIT_CODE}.
 */
final class UnsafeSettingException extends IllegalArgumentException implements ExitCodeGenerator {

    static final int EXIT_CODE = 78;

    private static final long serialVersionUID = 1L;

    UnsafeSettingException(String message) {
        super(message);
    }

    @Override
    public int getExitCode() {
        return EXIT_CODE;
    }
}
