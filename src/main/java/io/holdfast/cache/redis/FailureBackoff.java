package io.holdfast.cache.redis;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.redis.WriteBackFailure.Kind;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the last failure of each partition, and backs off its write-back, so that it does not delay other
 * partitions. Only the write-back thread changes it; {@link #worst} may be called by any thread.
 */
final class FailureBackoff {

    private static final Logger LOG = LoggerFactory.getLogger(FailureBackoff.class);

    /** Longer than the pause after a failed round, so that the next round begins with another cache. */
    private static final long FIRST_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long LAST_NANOS = Duration.ofSeconds(16).toNanos();

    /** @param cache null stands for the cleanup of deleted caches */
    record Target(String group, @Nullable CacheName cache) {}

    private record LastFailure(WriteBackFailure trouble, long sinceNanos, long pauseNanos) {}

    private final Map<Target, LastFailure> lastFailures = new HashMap<>();
    private volatile WriteBackFailure worst = WriteBackFailure.NONE;

    WriteBackFailure worst() {
        return worst;
    }

    boolean holdUp(Target target) {
        var lastFailure = lastFailures.get(target);
        return lastFailure != null && System.nanoTime() - lastFailure.sinceNanos() < lastFailure.pauseNanos();
    }

    void add(Target target, WriteBackFailure writeBackFailure) {
        var last = lastFailures.get(target);
        // If Redis is unreachable, the pause does not grow, so that all partitions are written soon after it is back.
        long pause = last == null || writeBackFailure.kind() == Kind.UNREACHABLE
                ? FIRST_NANOS
                : Math.min(2 * last.pauseNanos(), LAST_NANOS);
        lastFailures.put(target, new LastFailure(writeBackFailure, System.nanoTime(), pause));
        if (writeBackFailure.kind() == Kind.REFUSED
                && (last == null || !last.trouble().equals(writeBackFailure))) {
            LOG.warn(
                    "cache store: could not write back cache={} group={}: {}",
                    target.cache(),
                    target.group(),
                    writeBackFailure.why());
        }
        weigh();
    }

    /** Removes failures that are resolved, or that this node is not responsible for any more. */
    void remove(Predicate<Target> over) {
        if (lastFailures.keySet().removeIf(over)) {
            weigh();
        }
    }

    private void weigh() {
        var next = lastFailures.values().stream()
                .map(LastFailure::trouble)
                .max(Comparator.comparing(WriteBackFailure::kind))
                .orElse(WriteBackFailure.NONE);
        if (next.kind() == Kind.NONE && worst.kind() != Kind.NONE) {
            LOG.info("cache store: {}", next.kind().text);
        } else if (next.kind() != worst.kind()) {
            LOG.warn("cache store: {}: {}", next.kind().text, next.why());
        }
        worst = next;
    }
}
