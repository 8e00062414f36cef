package io.holdfast.web.routing;

import io.holdfast.web.BufferedRequest;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import org.jspecify.annotations.Nullable;

/**
 * Claims a grant on behalf of the client of a forwarded request. The leader cannot know whether that client is still connected,
 * so it leaves the claim to the node that forwarded the request.
 */
final class ForwardedClaims {

    private static final int OK = 200;

    private final Forwarder forwarder;

    ForwardedClaims(Forwarder forwarder) {
        this.forwarder = forwarder;
    }

    /** Claims the grant in a forwarded answer, if there is one. Returns the given outcome, or the failure of the claim. */
    ForwardOutcome claim(BufferedRequest bufferedRequest, ForwardOutcome forwardOutcome) {
        if (!(forwardOutcome instanceof ForwardOutcome.Answered(var leader, var answer))) {
            return forwardOutcome;
        }
        var ticket = answer.headers().firstValue(RequestOrigin.UNCLAIMED).orElse(null);
        if (ticket == null) {
            return forwardOutcome;
        }
        if (!DisconnectDetection.isClientThere(bufferedRequest)) {
            return new ForwardOutcome.ClientGone();
        }
        var poll = new BufferedRequest(new Poll(bufferedRequest, ticket), new byte[0], LeaderRouting.READ_KEY, null);
        return switch (forwarder.forward(poll, leader, false)) {
            case ForwardOutcome.Answered told when told.answer().statusCode() == OK -> forwardOutcome;
            case ForwardOutcome.Unanswered none -> new ForwardOutcome.Unanswered(true, none.why());
            case ForwardOutcome.LocalLeader _ -> new ForwardOutcome.LocalLeader(true);
            case ForwardOutcome.Full _ ->
                new ForwardOutcome.Unanswered(true, "this node has too many forwarded requests in flight");
            case ForwardOutcome other -> other;
        };
    }

    /** A request of the same client that polls its ticket. */
    private static final class Poll extends HttpServletRequestWrapper {

        private final String ticket;

        private Poll(HttpServletRequest request, String ticket) {
            super(request);
            this.ticket = ticket;
        }

        @Override
        public String getMethod() {
            return "GET";
        }

        @Override
        public String getRequestURI() {
            return getContextPath() + ticket;
        }

        @Override
        public @Nullable String getQueryString() {
            return null;
        }

        @Override
        public @Nullable String getParameter(String name) {
            return null;
        }
    }
}
