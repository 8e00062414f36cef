package io.holdfast.web;

/** Problems for errors of the framework or the container, of which only the HTTP status is known. */
public final class StatusProblems {

    /** Names no path, because settings and proxies can move or disable Swagger UI. */
    public static final String SEE_REFERENCE = "see the API reference, to which the node's start page links";

    private StatusProblems() {}

    public static Problem of(int status) {
        return switch (status) {
            case 404 -> Problem.of(ProblemType.NOT_FOUND, "no operation has this path; " + SEE_REFERENCE);
            case 405 -> Problem.of(ProblemType.METHOD_NOT_ALLOWED, "this method is not supported here");
            case 406 -> Problem.of(ProblemType.NOT_ACCEPTABLE, "responses are JSON; accept application/json");
            case 413 -> Problem.of(ProblemType.BODY_TOO_LARGE, "send a smaller body");
            case 400 ->
                Problem.of(
                        ProblemType.BAD_REQUEST,
                        "the request is not HTTP/1.1, or its URL has more than 8 KB, or its path is not percent-encoded"
                                + " UTF-8: write a space as %20 and ü as %C3%BC");
            case 415 -> Problem.of(ProblemType.UNSUPPORTED_MEDIA_TYPE, "send JSON with Content-Type: application/json");
            case 431 ->
                Problem.of(
                        ProblemType.BAD_REQUEST.withStatus(status),
                        "the headers are too large: send a smaller token or fewer headers, delete this host's cookies,"
                                + " or raise server.max-http-request-header-size (8 KB by default) on all nodes");
            case 429, 503 -> CapacityProblems.overloaded("the node cannot take more requests; try again shortly");
            case 500 -> internal();
            default ->
                status > 500
                        ? Problem.of(
                                ProblemType.NOT_SUPPORTED.withStatus(status), "use HTTP/1.1 without transfer codings")
                        : Problem.of(
                                ProblemType.BAD_REQUEST.withStatus(status),
                                "the server rejected the request without a reason: see RFC 9110 for the status, and check the path and headers");
        };
    }

    public static Problem internal() {
        return Problem.of(
                ProblemType.INTERNAL,
                "this is a defect, and the node's log has the cause; a mutation may or may not have been carried out");
    }
}
