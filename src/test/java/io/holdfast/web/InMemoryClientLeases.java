package io.holdfast.web;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.ClientIdentity;
import io.holdfast.cache.ClientRenewal;
import io.holdfast.cache.ClientView;
import io.holdfast.cache.access.ClientLeases;
import io.holdfast.cache.protocol.ClientDirectory;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** The client leases of a node without the coherence protocol. Only the test invalidates copies and advances time. */
public final class InMemoryClientLeases implements ClientLeases, ClientDirectory.Node {

    private final ClientDirectory directory =
            new ClientDirectory(new ClientDirectory.Settings(1_500, 1_000, 1 << 20, 0), this);
    private long nowMillis;
    private long opened;

    /** Invalidates the copies of an entry, as a change of it would. */
    public synchronized void invalidate(CacheKey key) {
        var unused = directory.invalidate(key, nowMillis, () -> {});
    }

    public synchronized void advance(long millis) {
        for (long end = nowMillis + millis; nowMillis < end; nowMillis += 50) {
            directory.tick(nowMillis);
        }
    }

    @Override
    public synchronized Opening open(ClientIdentity client) {
        var lease = "n1.%032x".formatted(++opened);
        return new Opening(lease, directory.open(lease, client, nowMillis));
    }

    @Override
    public synchronized ClientRenewal poll(String lease, ClientIdentity client, long confirmed) {
        var refusal = directory.confirm(lease, client, confirmed, nowMillis);
        return refusal == null
                ? directory.renew(lease, client, nowMillis, nowMillis)
                : ClientRenewal.refused(refusal, 0);
    }

    @Override
    public synchronized void close(String lease, ClientIdentity client) {
        directory.close(lease, client);
    }

    @Override
    public synchronized List<Long> grant(String lease, ClientIdentity client, List<CacheKey> keys) {
        return keys.stream()
                .map(key -> directory.grant(lease, client, key, 0, List.of(), nowMillis) ? Long.MAX_VALUE : 0L)
                .toList();
    }

    @Override
    public synchronized Map<String, List<ClientView>> views(Collection<String> nodes) {
        return Map.of("n1", directory.views(nowMillis));
    }

    @Override
    public long leaseMillis(int group) {
        return 3_000;
    }

    @Override
    public void changed(String lease) {
        // polls do not wait
    }
}
