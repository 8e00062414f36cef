package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.ClientIdentity;
import io.holdfast.cache.ClientRenewal;
import io.holdfast.cache.ClientView;
import io.holdfast.cache.access.ClientLeases;
import io.holdfast.cache.coherence.CoherenceMessage.ClientRequest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Sends the requests of a client lease to its node. The id of a lease is that node's name, a dot and 128 random bits. */
final class RoutedClientLeases implements ClientLeases {

    private static final Duration TIMEOUT = LocalClientLeases.FETCH_TIMEOUT.multipliedBy(2);
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(CoherenceProperties.CLIENT_LEASE_MILLIS_MAX);

    private final CoherentGroups groups;
    private final SecureRandom random = new SecureRandom();

    RoutedClientLeases(CoherentGroups groups) {
        this.groups = groups;
    }

    @Override
    public Opening open(ClientIdentity client) {
        var bits = new byte[16];
        random.nextBytes(bits);
        var lease = groups.self() + '.' + HexFormat.of().formatHex(bits);
        return new Opening(lease, LocalClientLeases.shortened(groups.clients().open(lease, client)));
    }

    @Override
    public ClientRenewal poll(String lease, ClientIdentity client, long confirmed) {
        return send(new CoherenceMessage.PollLease(lease, client, confirmed), POLL_TIMEOUT)
                        instanceof CoherenceMessage.LeaseRenewed(var renewal)
                ? renewal
                : ClientRenewal.refused(ClientRenewal.Refusal.GONE, 0);
    }

    @Override
    public void close(String lease, ClientIdentity client) {
        var unused = send(new CoherenceMessage.CloseLease(lease, client), TIMEOUT);
    }

    @Override
    public List<Long> grant(String lease, ClientIdentity client, List<CacheKey> keys) {
        return send(new CoherenceMessage.GrantCopies(lease, client, keys), TIMEOUT)
                        instanceof CoherenceMessage.CopiesGranted(var lifetimes)
                ? lifetimes.stream().map(CoherenceMessage.Lifetime::millis).toList()
                : Collections.nCopies(keys.size(), 0L);
    }

    /** Returns null if the lease's node does not answer. */
    private @Nullable CoherenceMessage send(ClientRequest request, Duration timeout) {
        var node = request.lease().substring(0, Math.max(0, request.lease().lastIndexOf('.')));
        return node.equals(groups.self())
                ? groups.reply(request)
                : groups.ask(node, request, timeout).join();
    }

    @Override
    public Map<String, List<ClientView>> views(Collection<String> nodes) {
        var answers = new TreeMap<String, CompletableFuture<@Nullable CoherenceMessage>>();
        nodes.forEach(node -> answers.put(node, groups.ask(node, new CoherenceMessage.ListClients(), TIMEOUT)));
        var views = new TreeMap<String, List<ClientView>>();
        answers.forEach((node, answer) -> {
            if (answer.join() instanceof CoherenceMessage.ClientsListed(var clients)) {
                views.put(node, clients);
            }
        });
        return views;
    }
}
