package io.holdfast.cli.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.ClusterUnavailableException;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.OutcomeUnknownException;
import java.security.cert.CertificateException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The reason why a request has failed.
 *
 * @param status the HTTP status, or 0 if there was no definite response
 * @param body the problem details, as {@code -o json} prints them
 */
public record Problem(int status, byte[] body) {

    public static Problem of(Response response) {
        return new Problem(response.status(), response.body());
    }

    public static Problem of(HoldfastException failure) {
        if (failure instanceof OutcomeUnknownException) {
            return of(
                    0,
                    failure.code(),
                    "the request may still be applied, because an attempt got no result; check the state before you"
                            + " try again");
        }
        if (failure instanceof ClusterUnavailableException) {
            return ofOutage(failure);
        }
        var fields = new LinkedHashMap<>(failure.fields());
        fields.putIfAbsent("code", failure.code());
        fields.putIfAbsent("detail", failure.getMessage());
        return new Problem(failure.status(), Document.write(fields).getBytes(UTF_8));
    }

    private static Problem ofOutage(HoldfastException outage) {
        if (outage.getCause() instanceof HoldfastException last) {
            var problem = of(last);
            return last.status() >= 500 ? new Problem(0, problem.body) : problem;
        }
        var detail = "no node responds: " + outage.getMessage();
        for (var cause = outage.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                detail = "a node has an untrusted or expired certificate (" + cause.getMessage()
                        + "): specify its CA with --ca or HOLDFAST_CA, or run holdfast doctor";
                break;
            }
        }
        return of(0, outage.code(), detail);
    }

    private static Problem of(int status, String code, String detail) {
        return new Problem(
                status, Document.write(Map.of("code", code, "detail", detail)).getBytes(UTF_8));
    }

    public String code() {
        return Document.parse(body).text("code");
    }

    public int exitCode() {
        return switch (status) {
            case 0 -> CommandFailure.UNREACHABLE;
            case 401, 403 -> CommandFailure.DENIED;
            default -> CommandFailure.FAILED;
        };
    }

    /** Returns the detail with advice for the command line. The code selects the advice, because details may be reworded. */
    public String reason(String self) {
        var json = Document.parse(body);
        var detail = json.text("detail");
        if (detail.isEmpty()) {
            return "the response was HTTP " + status;
        }
        var code = json.text("code");
        return switch (code) {
            case "queue-unknown", "cache-unknown", "schedule-unknown" -> {
                var command = self + " " + code.replace("-unknown", "");
                yield before("; create it", detail) + "; see " + command + " list, or " + command + " create";
            }
            case "version-differs" ->
                detail.replaceFirst(" does not have the required version;.*", " was changed by another client")
                        + "; run the command again";
            // The last node cannot be removed, even with --force.
            case "too-few-voters" ->
                json.text("left").equals("0")
                        ? before(", or send force", detail)
                        : withAdvice(detail, "send force=true", "add --force");
            default -> detail;
        };
    }

    private static String before(String end, String text) {
        return text.contains(end) ? text.substring(0, text.lastIndexOf(end)) : text;
    }

    private static String withAdvice(String detail, String forHttp, String advice) {
        return detail.contains(forHttp) ? detail.replace(forHttp, advice) : detail + "; " + advice;
    }

    /**
     * Prints the problem if JSON is requested, and returns the failure that ends the command.
     *
     * @param consequence such as "nothing was sent"; may be empty
     */
    public CommandFailure report(Invocation invocation, String consequence) {
        if (invocation.output().isJson()) {
            invocation.output().write(body);
        }
        // The consequence would deny what may have happened.
        var prefix = consequence.isEmpty() || code().equals("outcome-unknown") ? "" : consequence + ": ";
        return new CommandFailure(exitCode(), prefix + reason(invocation.self()));
    }
}
