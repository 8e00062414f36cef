package io.holdfast.runtime;

import java.util.Objects;
import javax.net.ssl.SSLHandshakeException;

/** Describes to an operator why a connection to another node has failed. */
public final class ConnectionErrors {
    private ConnectionErrors() {}

    /** Returns the innermost message, because libraries wrap it in exceptions that add nothing. */
    public static String describe(Throwable failure) {
        var message = "the connection has failed";
        var prefix = "";
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            message = Objects.requireNonNullElse(cause.getMessage(), message);
            if (cause instanceof SSLHandshakeException) {
                prefix = "a certificate or the TLS handshake was rejected: ";
            }
        }
        return prefix + message;
    }
}
