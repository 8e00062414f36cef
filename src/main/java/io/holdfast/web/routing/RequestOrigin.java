package io.holdfast.web.routing;

import io.holdfast.web.Api;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.ProblemException;
import io.holdfast.web.WaitProblems;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.jspecify.annotations.Nullable;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.util.WebUtils;

/**
 * Where the current request comes from: directly from a client, or from a node that forwarded it. Only the node that a client
 * is connected to can tell whether it still is, so a forwarding node claims grants itself.
 */
public final class RequestOrigin {

    /** Response header for a forwarding node: the path of the ticket whose grant it must claim. */
    static final String UNCLAIMED = "Holdfast-Unclaimed";

    private final @Nullable HttpServletRequest request;
    private final @Nullable HttpServletResponse response;

    private RequestOrigin(@Nullable HttpServletRequest request, @Nullable HttpServletResponse response) {
        this.request = request;
        this.response = response;
    }

    /** The origin of the request that the current thread handles. */
    public static RequestOrigin current() {
        return RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes attributes
                ? new RequestOrigin(attributes.getRequest(), attributes.getResponse())
                : new RequestOrigin(null, null);
    }

    public boolean isConnected() {
        return request == null || DisconnectDetection.isClientThere(request);
    }

    /** Unlike {@link #isConnected}, this does not verify the credentials again, which can be expensive. */
    public boolean isConnectionOpen() {
        return request == null || DisconnectDetection.isConnectionOpen(request);
    }

    /** Leaves the claim to the forwarding node if that node claims grants itself; returns false if not. */
    public boolean leaveClaim(String ticketPath) {
        if (request == null
                || response == null
                || request.getHeader(Api.FORWARDED) == null
                || request.getHeader(Api.CLAIMS) == null) {
            return false;
        }
        response.setHeader(UNCLAIMED, ticketPath);
        return true;
    }

    /**
     * Whether no other request can have been notified of the grant, or can ever ask for it: this request created the
     * ticket, and its generated key is known only to this node.
     */
    public boolean isAlone() {
        var bufferedRequest = mutation();
        return bufferedRequest != null && bufferedRequest.hasGeneratedKey();
    }

    /** The failure of a mutation that ends while its ticket still waits. Repeating it continues the wait. */
    public ProblemException interruption() {
        var bufferedRequest = mutation();
        return bufferedRequest == null || !isConnected()
                ? new ProblemException(WaitProblems.clientGone())
                : new ProblemException(LeaderRouting.outcomeUnknown(
                        bufferedRequest, "the wait was interrupted, because this node is stopping or has no leader"));
    }

    private @Nullable BufferedRequest mutation() {
        return request == null ? null : WebUtils.getNativeRequest(request, BufferedRequest.class);
    }
}
