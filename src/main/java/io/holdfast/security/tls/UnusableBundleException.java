package io.holdfast.security.tls;

import org.springframework.boot.ExitCodeGenerator;

/**
 * Thrown when an SSL bundle cannot be used for connections between nodes; the message says what it lacks. The process
 * exits with {@link #EXIT_CODE}.
 */
final class UnusableBundleException extends IllegalArgumentException implements ExitCodeGenerator {

    static final int EXIT_CODE = 78;

    private static final long serialVersionUID = 1L;

    UnusableBundleException(String what) {
        super("holdfast.tls.bundle names a bundle that lacks " + what
                + "; the bundle must have keystore.certificate, keystore.private-key and truststore.certificate");
    }

    @Override
    public int getExitCode() {
        return EXIT_CODE;
    }
}
