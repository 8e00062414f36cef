package io.holdfast.runtime;

import io.holdfast.concurrent.PlatformThreads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the host names of other nodes. A node that has been resolved once stays reachable while the name service
 * fails or is slow: its last known addresses are used. An outdated address is harmless, because a node refuses requests
 * that are meant for another.
 */
public final class PeerNames {

    /** Looks a name up; may block for as long as the name service takes. */
    interface Lookup {
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }

    /** The process-wide instance, like the JVM's own DNS cache. */
    private static final PeerNames OF_PROCESS = new PeerNames(InetAddress::getAllByName);

    /** How long a lookup may delay a call to a known node; a fraction of the shortest election timeout. */
    static final long KNOWN_WAIT_MILLIS = 100;

    private static final long UNKNOWN_WAIT_MILLIS = 10_000;

    /** A lookup that takes longer is logged. */
    private static final long SLOW_MILLIS = 2_000;

    /** Platform threads: the system's resolver would block the carrier of a virtual one. */
    private static final Executor LOOKUPS = PlatformThreads.pool("peer-lookup");

    private static final Logger LOG = LoggerFactory.getLogger(PeerNames.class);

    private final Lookup lookup;
    private final Map<String, Name> names = new ConcurrentHashMap<>();

    PeerNames(Lookup lookup) {
        this.lookup = lookup;
    }

    /** The addresses of a host, of which there is at least one. */
    public static InetAddress[] of(String host) throws IOException {
        return OF_PROCESS.resolve(host);
    }

    InetAddress[] resolve(String host) throws IOException {
        return names.computeIfAbsent(host, Name::new).resolve();
    }

    /** One host name, with at most one lookup in progress. */
    private final class Name {

        private final String host;
        private final boolean isLiteral;
        private CompletableFuture<InetAddress[]> current = CompletableFuture.completedFuture(new InetAddress[0]);
        private long startedNanos;
        private volatile InetAddress @Nullable [] known;
        private long renewedNanos;
        private boolean isFailing;

        private Name(String host) {
            this.host = host;
            this.isLiteral = host.indexOf(':') >= 0 || host.matches("[0-9.]+");
        }

        private InetAddress[] resolve() throws IOException {
            if (isLiteral) {
                return lookup.addressesOf(host);
            }
            CompletableFuture<InetAddress[]> awaited;
            long elapsedMillis;
            synchronized (this) {
                if (current.isDone()) {
                    current = start();
                    startedNanos = System.nanoTime();
                }
                awaited = current;
                elapsedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos);
            }
            var last = known;
            long waitMillis = last == null ? UNKNOWN_WAIT_MILLIS : Math.max(0, KNOWN_WAIT_MILLIS - elapsedMillis);
            try {
                return awaited.get(waitMillis, TimeUnit.MILLISECONDS);
            } catch (ExecutionException | TimeoutException e) {
                if (elapsedMillis >= SLOW_MILLIS) {
                    failed("no response for " + elapsedMillis + " ms");
                }
                if (last == null) {
                    throw new IOException("the name " + host + " does not resolve", e);
                }
                return last;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while resolving " + host);
            }
        }

        private CompletableFuture<InetAddress[]> start() {
            var result = new CompletableFuture<InetAddress[]>();
            LOOKUPS.execute(() -> {
                try {
                    var addresses = lookup.addressesOf(host);
                    resolved(addresses);
                    result.complete(addresses);
                } catch (UnknownHostException | RuntimeException e) {
                    failed(String.valueOf(e.getMessage()));
                    result.completeExceptionally(e);
                }
            });
            return result;
        }

        /** The JVM hides a failure by returning its expired entry, which consists of the same objects as before. */
        @SuppressWarnings("ReferenceEquality")
        private synchronized void resolved(InetAddress[] addresses) {
            var last = known;
            known = addresses;
            if (last != null && last[0] == addresses[0]) {
                if (NameCache.hasExpired(System.nanoTime() - renewedNanos)) {
                    failed("the lookup failed");
                }
                return;
            }
            renewedNanos = System.nanoTime();
            if (isFailing) {
                isFailing = false;
                LOG.info("host={} resolves to {}", host, addresses[0].getHostAddress());
            }
        }

        private synchronized void failed(String reason) {
            if (!isFailing) {
                isFailing = true;
                var last = known;
                if (last == null) {
                    // Normal for a node that has not started yet.
                    LOG.info("host={} does not resolve yet ({})", host, reason);
                } else {
                    LOG.warn("host={} does not resolve ({}); using {}", host, reason, last[0].getHostAddress());
                }
            }
        }
    }
}
