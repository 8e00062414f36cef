package io.holdfast.runtime;

import java.security.Security;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Configures the JVM's cache of host names, which serves calls to other nodes, forwarded requests and Redis. The JVM
 * prefers security properties, which {@code -D} cannot set, and reads them once.
 */
public final class NameCache {

    private static final String TTL = "networkaddress.cache.ttl";

    private NameCache() {}

    /** Must be called before the first lookup. A value that the operator has set is kept. */
    public static void configure() {
        // Containers get new addresses when they start.
        set(TTL, "sun.net.inetaddr.ttl", null, "5");
        // A pod's name is unknown for a moment after its start.
        set("networkaddress.cache.negative.ttl", "sun.net.inetaddr.negative.ttl", "10", "1");
        // An expired address is better than none while the name service is down.
        set("networkaddress.cache.stale.ttl", "sun.net.inetaddr.stale.ttl", null, "86400");
    }

    /** @param shipped the value in the JDK's own {@code java.security}; null if there is none */
    private static void set(String property, String legacyProperty, @Nullable String shipped, String seconds) {
        var chosen = System.getProperty(property, System.getProperty(legacyProperty));
        if (chosen != null || Objects.equals(Security.getProperty(property), shipped)) {
            Security.setProperty(property, chosen == null ? seconds : chosen);
        }
    }

    /** Whether an entry of this age would have been replaced if lookups succeeded. */
    static boolean hasExpired(long ageNanos) {
        var seconds = Security.getProperty(TTL);
        return seconds != null
                && seconds.matches("\\d{1,9}")
                && TimeUnit.NANOSECONDS.toSeconds(ageNanos) > Long.parseLong(seconds);
    }
}
