package io.holdfast.client;

import java.net.URI;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;

/** The HTTP response of a node or an intermediary. */
record Reply(URI node, int status, HttpHeaders headers, byte[] body) {

    private static final String PROBLEM = "application/problem+json";

    /** The statuses with which an intermediary rejects a request for its form or size. */
    private static final Set<Integer> REQUEST_FAULTS = Set.of(400, 413, 414, 431);

    /** Returns whether a status denotes a server failure that a retry may overcome. */
    static boolean isTransient(int status) {
        return status == 500 || status == 502 || status == 503 || status == 504;
    }

    /**
     * Returns whether a retry with the same idempotency key can succeed. A 429 is final if it has no
     * {@code Retry-After}, or if the server has recorded it under the key and is replaying it.
     */
    boolean isRetryable() {
        boolean isReplayed = header("Idempotency-Replayed").equals("true");
        return isTransient(status)
                || isGatewayFailure()
                || status == 408
                || (status == 429 && retryAfterSeconds() >= 0 && !isReplayed);
    }

    boolean isGatewayFailure() {
        return status >= 500 && !isFromNode();
    }

    boolean isFromNode() {
        return !header("Holdfast-Node").isEmpty();
    }

    /** Returns whether the address does not lead to the API, as opposed to a rejection of this particular request. */
    boolean isMisdirected() {
        return status / 100 == 3 || (!isFromNode() && !isRetryable() && !REQUEST_FAULTS.contains(status));
    }

    /** Returns whether a failed attempt may have been applied. A proxy may respond with 503 after forwarding it. */
    boolean leavesOutcomeUnknown() {
        return status < 300 || (status >= 500 && !(status == 503 && isFromNode()));
    }

    String header(String name) {
        return headers.firstValue(name).orElse("");
    }

    JsonObject json() {
        try {
            return JsonObject.of(Json.read(new String(body(), StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException e) {
            throw new HoldfastException(
                    "no-json",
                    status,
                    "the response is not JSON; check that " + node + " is a Holdfast node",
                    Map.of(),
                    e);
        }
    }

    /** Returns the value of {@code Retry-After}, or -1 if there is none. */
    long retryAfterSeconds() {
        try {
            return Long.parseLong(header("Retry-After"));
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    HoldfastException problem() {
        var fields = fields();
        var json = new JsonObject(fields);
        var code = json.text("code").isEmpty() ? "http-" + status : json.text("code");
        var detail = json.text("detail").isEmpty() ? describe() : json.text("detail");
        var problem = new HoldfastException(code, status, detail, fields, null);
        return switch (code) {
            case "deadlock" -> new DeadlockException(problem);
            case "unauthenticated", "forbidden" -> new NotAllowedException(problem);
            default -> problem;
        };
    }

    private String describe() {
        if (status / 100 == 3) {
            return "status " + status + " redirects to \"" + header("Location")
                    + "\", but the client follows no redirects; configure the final address instead of " + node;
        }
        return "the response has status " + status + " but no "
                + (isFromNode() ? "problem details" : "Holdfast-Node header") + "; check that " + node
                + " is a Holdfast node, or a proxy that forwards to one";
    }

    private Map<String, Object> fields() {
        if (!isFromNode() || !header("Content-Type").startsWith(PROBLEM)) {
            return Map.of();
        }
        try {
            @SuppressWarnings("unchecked") // member names are always strings
            var fields = (Map<String, Object>) json().members();
            return fields;
        } catch (HoldfastException e) {
            return Map.of();
        }
    }
}
