package io.holdfast.cache.service;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.ClientIdentity;
import io.holdfast.cache.ClientRenewal;
import io.holdfast.cache.ClientView;
import io.holdfast.cache.access.ClientLeases;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.NameSyntax;
import io.holdfast.web.Caller;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.springframework.stereotype.Component;

/** Checks the requests of clients that keep copies, and converts refusals to problems. */
@Component
public final class ClientLeaseOperations {

    private static final Pattern LEASE = Pattern.compile("[!-~]{1,255}\\.[0-9a-f]{32}");

    /** A lease as a request names it. */
    public record Holder(String lease, ClientIdentity client) {}

    /** @param unreachable nodes that did not answer */
    public record Listing(Map<String, List<ClientView>> byNode, List<String> unreachable) {}

    private final ClientLeases leases;
    private final CacheRouter cacheRouter;
    private final CoordinationGroup coordinationGroup;

    ClientLeaseOperations(ClientLeases leases, CacheRouter cacheRouter, CoordinationGroup coordinationGroup) {
        this.leases = leases;
        this.cacheRouter = cacheRouter;
        this.coordinationGroup = coordinationGroup;
    }

    /** The lease of the current request's caller. */
    public static Holder holder(String client, String lease) {
        if (!LEASE.matcher(lease).matches()) {
            throw ProblemException.badRequest(
                    RequestInput.quoted(lease) + " is not a lease; use the id that was returned when it was opened");
        }
        return new Holder(lease, identity(client));
    }

    private static ClientIdentity identity(String client) {
        var caller = Caller.current();
        return RequestInput.name(
                name -> {
                    NameSyntax.check("a client's name", name);
                    return new ClientIdentity(name, caller.principal(), caller.credentialScope());
                },
                client);
    }

    public ClientLeases.Opening open(String client) {
        var opening = leases.open(identity(client));
        requireGranted(opening.renewal());
        return opening;
    }

    public ClientRenewal poll(Holder holder, long confirmed) {
        var renewal = leases.poll(holder.lease(), holder.client(), confirmed);
        requireGranted(renewal);
        return renewal;
    }

    private static void requireGranted(ClientRenewal renewal) {
        var refusal = renewal.refusal();
        if (refusal != null) {
            throw new ProblemException(CacheProblems.refused(refusal, renewal.retryMillis()));
        }
    }

    public void close(Holder holder) {
        leases.close(holder.lease(), holder.client());
    }

    /** @throws ProblemException if the cache's settings do not allow clients to keep copies */
    void requireAllowed(CacheDefinition cache) {
        // The local copy of the settings may be outdated.
        if (!cache.settings().clientCopies()
                && !cacheRouter.current(cache.cache()).settings().clientCopies()) {
            throw new ProblemException(CacheProblems.copiesDisabled(cache.cache()));
        }
    }

    /** See {@link ClientLeases#grant}. */
    List<Long> grant(Holder holder, List<CacheKey> keys) {
        return leases.grant(holder.lease(), holder.client(), keys);
    }

    public Listing list() {
        var cluster = coordinationGroup.view();
        var nodes = cluster.servingNodes(cluster.coordination());
        var byNode = leases.views(nodes);
        return new Listing(
                byNode, nodes.stream().filter(node -> !byNode.containsKey(node)).toList());
    }
}
