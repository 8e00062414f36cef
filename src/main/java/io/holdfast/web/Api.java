package io.holdfast.web;

/** The path prefix, header names and request attributes of the HTTP API. */
public final class Api {

    /** The path prefix of all operations. */
    public static final String V1 = "/api/v1";

    /** Response header: the node that answers. Every response has it. */
    public static final String NODE = "Holdfast-Node";

    /** Response header: the leader, if the request was forwarded or redirected to it. */
    public static final String LEADER = "Holdfast-Leader";

    /** Response header of a queue with one shard: the node that serves its messages without forwarding. */
    public static final String QUEUE_LEADER = "Holdfast-Queue-Leader";

    /** Request header: {@code forward} or {@code redirect}, if the node is not the leader. */
    public static final String ROUTING = "Holdfast-Routing";

    /** Header of forwarded requests: the name of the forwarding node. Such a request is not forwarded again. */
    public static final String FORWARDED = "Holdfast-Forwarded";

    /** Header of forwarded requests: the forwarding node claims the grant itself, after checking that its client is connected. */
    public static final String CLAIMS = "Holdfast-Claims";

    /** Header of forwarded requests: the caller, signed with the cluster secret. */
    public static final String CALLER = "Holdfast-Caller";

    /** Identifies a mutation, so that it can be repeated safely; generated if the client sends none. */
    public static final String IDEMPOTENCY_KEY = "Idempotency-Key";

    /** Response header: {@code true} if the response is a replay of the one to an earlier, identical request. */
    public static final String REPLAYED = "Idempotency-Replayed";

    /**
     * Request header: apply a mutation only while this is the current fencing token of the lock, as {@code lock=NAME;token=N}.
     */
    public static final String IF_FENCE = "If-Fence";

    public static final String API_KEY = "X-Api-Key";

    /** The request attribute with the exception that aborted a response after it had started. */
    public static final String ABORT_CAUSE = Api.class.getName() + ".abortCause";

    private Api() {}
}
