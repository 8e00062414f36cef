package io.holdfast.cache.coherence;

import java.time.Duration;
import org.springframework.util.unit.DataSize;

/** Creates the empty client directory of a node that has had no previous process. */
final class NoClients {

    private static final Duration LEASE = Duration.ofSeconds(3);

    private NoClients() {}

    static LocalCopies.Clients create() {
        var properties = new CoherenceProperties(DataSize.ofMegabytes(1), LEASE, LEASE, 1_000, 1_000, LEASE);
        return new LocalCopies.Clients(
                new ClientCopies(properties, Duration.ZERO, _ -> LEASE.toMillis(), System::nanoTime), 0);
    }
}
