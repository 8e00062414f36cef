package io.holdfast.client;

import java.util.Map;

/**
 * Thrown when a request is rejected or cannot be completed. The message explains the cause and the remedy. Programs
 * should check {@link #code()}, whose values are stable.
 */
public class HoldfastException extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final String code;
    private final int status;
    private final transient Map<String, Object> fields;

    /** Whether every address failed for a reason that waiting does not remove, such as a redirect or a certificate. */
    boolean isMisconfiguration;

    HoldfastException(String code, int status, String message, Map<String, Object> fields, Throwable cause) {
        super(message, cause);
        this.code = code;
        this.status = status;
        this.fields = fields;
    }

    HoldfastException(HoldfastException problem) {
        this(problem.code, problem.status, problem.getMessage(), problem.fields, problem.getCause());
    }

    HoldfastException(String code, String message, Throwable cause) {
        this(code, 0, message, Map.of(), cause);
    }

    /** Returns the exception for a response that lacks a part of the operation's result. */
    static HoldfastException incomplete(String part, Throwable cause) {
        return new HoldfastException(
                "incomplete-response",
                "the response has no valid " + part + "; check that no proxy alters responses",
                cause);
    }

    /** Returns whether the same request may succeed later: after an outage, or once the key has been rotated. */
    boolean isTemporary() {
        return this instanceof ClusterUnavailableException || this instanceof OutcomeUnknownException || status == 401;
    }

    /** Returns the problem code, such as {@code queue-full}. */
    public String code() {
        return code;
    }

    /** Returns the HTTP status, or 0 if there was no response. */
    public int status() {
        return status;
    }

    /** Returns the members of the problem response, such as {@code holders}; empty if there was no response. */
    public Map<String, Object> fields() {
        return fields == null ? Map.of() : fields;
    }
}
