package io.holdfast.web.routing;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.PeerState;
import io.holdfast.web.Api;
import io.holdfast.web.ProblemException;
import io.holdfast.web.load.LoadLimit;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;

/**
 * Forwards every API request to the leader while this node is a spare, which has no state, not even API keys. The
 * filter therefore runs before authentication, and the leader checks the request's credentials. The cluster status is
 * served locally, and so is the diagnosis while no leader responds.
 */
public final class SpareFilter extends HttpFilter {

    private static final long serialVersionUID = 1L;
    private static final String CLUSTER = Api.V1 + "/cluster";

    private static final String DIAGNOSIS = CLUSTER + "/diagnosis";

    /** A backup is too large to be buffered in memory, as forwarded responses are. */
    private static final String BACKUP = Api.V1 + "/backup";

    private final transient CoordinationGroup coordinationGroup;
    private final transient BufferedRequestReader requests;
    private final transient LeaderRouting routing;
    private final transient LoadLimit loadLimit;

    /** @param routing keeps the client's credentials in what it forwards */
    public SpareFilter(
            CoordinationGroup coordinationGroup,
            BufferedRequestReader requests,
            LeaderRouting routing,
            LoadLimit loadLimit) {
        this.coordinationGroup = coordinationGroup;
        this.requests = requests;
        this.routing = routing;
        this.loadLimit = loadLimit;
    }

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var path = request.getServletPath();
        boolean isOwn = request.getDispatcherType() == DispatcherType.ERROR
                || !path.startsWith(Api.V1 + '/')
                || (path.equals(CLUSTER) && request.getMethod().equals("GET"));
        if (isOwn || !coordinationGroup.isSpare() || (path.equals(DIAGNOSIS) && !reachesLeader())) {
            chain.doFilter(request, response);
        } else if (RoutingFilter.isMutation(request)) {
            var bufferedRequest = requests.read(request, path);
            loadLimit.checkWait(bufferedRequest);
            response.setHeader(Api.IDEMPOTENCY_KEY, bufferedRequest.key().key());
            if (routing.routeUnlessLeader(bufferedRequest, response)) {
                throw new ProblemException(
                        LeaderRouting.noLeader("this spare has just become a member of the cluster"));
            }
        } else if (path.equals(BACKUP)) {
            routing.redirect(request, response);
        } else if (isStream(request)) {
            throw new ProblemException(LeaderRouting.noLeader(
                    "this node is a spare and has no events to stream: connect to another, or use a long poll"));
        } else {
            loadLimit.checkWait(request);
            routing.ask(request, response);
        }
    }

    private boolean reachesLeader() {
        var leader = coordinationGroup.leader();
        return leader != null && coordinationGroup.view().statusOf(leader).state() == PeerState.ALIVE;
    }

    private static boolean isStream(HttpServletRequest request) {
        var accept = request.getHeader(HttpHeaders.ACCEPT);
        return accept != null
                && accept.contains(MediaType.TEXT_EVENT_STREAM_VALUE)
                && !accept.contains(MediaType.APPLICATION_JSON_VALUE);
    }
}
