package io.holdfast.cache.protocol;

import io.holdfast.cache.ClientIdentity;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Refuses leases to clients that have delayed a change. The first refusal lasts ten lease durations, and each further
 * one twice as long as the last. A client could evade that by changing its name, so its principal is refused too once
 * three of its clients have delayed changes one after another.
 */
final class ClientPenalties {

    private static final int REFUSED_LEASES = 10;
    private static final int DOUBLINGS_MAX = 8;
    private static final int TOLERATED_CLIENTS = 2;

    /** How long offences are remembered after the refusal has ended. */
    static final long MEMORY_MILLIS = 600_000;

    /** @param name empty for all clients of the principal */
    private record Offender(String principal, String name) {}

    private record Offences(int count, long lastMillis, long refusedUntilMillis) {}

    private final long leaseMillis;
    private final Map<Offender, Offences> offenders = new LinkedHashMap<>();

    ClientPenalties(long leaseMillis) {
        this.leaseMillis = leaseMillis;
    }

    /** Records that a change has been waiting for the client since the given time. */
    void add(ClientIdentity client, long sinceMillis, long nowMillis) {
        var own = new Offender(client.principal(), client.name());
        if (!offenders.containsKey(own)) {
            add(new Offender(client.principal(), ""), TOLERATED_CLIENTS, sinceMillis, nowMillis);
        }
        add(own, 0, sinceMillis, nowMillis);
    }

    private void add(Offender offender, int tolerated, long sinceMillis, long nowMillis) {
        var before = offenders.get(offender);
        if (before != null && sinceMillis < before.lastMillis()) {
            return; // delays that overlap count once, as when a machine with several clients fails
        }
        int count = before == null ? 1 : before.count() + 1;
        long refusedMillis = count <= tolerated
                ? 0
                : (REFUSED_LEASES * leaseMillis) << Math.min(count - tolerated - 1, DOUBLINGS_MAX);
        offenders.put(offender, new Offences(count, nowMillis, nowMillis + refusedMillis));
    }

    /** How much longer the client is refused; 0 if it is not. */
    long remainingMillis(ClientIdentity client, long nowMillis) {
        return offenders.isEmpty()
                ? 0
                : Math.max(
                        remainingMillis(new Offender(client.principal(), client.name()), nowMillis),
                        remainingMillis(new Offender(client.principal(), ""), nowMillis));
    }

    private long remainingMillis(Offender offender, long nowMillis) {
        var offences = offenders.get(offender);
        return offences == null ? 0 : Math.max(0, offences.refusedUntilMillis() - nowMillis);
    }

    void forgetOld(long nowMillis) {
        offenders.values().removeIf(offences -> nowMillis - offences.refusedUntilMillis() > MEMORY_MILLIS);
    }
}
