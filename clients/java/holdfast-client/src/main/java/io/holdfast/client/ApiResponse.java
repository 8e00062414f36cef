package io.holdfast.client;

/** The response of a node to an {@link ApiRequest}. */
public final class ApiResponse {

    private final Reply reply;

    ApiResponse(Reply reply) {
        this.reply = reply;
    }

    /** Returns the HTTP status, which may be that of a problem. */
    public int status() {
        return reply.status();
    }

    /** Returns the first value of a header, or an empty string. */
    public String header(String name) {
        return reply.header(name);
    }

    /** Returns the body as the node sent it. */
    public byte[] body() {
        return reply.body();
    }
}
