package io.holdfast.cache.service;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery.OfPrefix;
import io.holdfast.cluster.GroupEventSource;
import io.holdfast.cluster.NoLeaderException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/**
 * The watched prefixes of this node. While there are any, one thread per data group matches events to them, so the cost
 * of a write does not depend on the number of watchers.
 */
@Component
final class PrefixWatches {

    private final PrefixReader reader;
    private final GroupEventSource events;
    private final Map<CacheName, NavigableMap<String, PrefixWatch>> byCache = new HashMap<>();
    private final Map<Integer, Thread> followers = new HashMap<>();
    private boolean stopping;

    PrefixWatches(PrefixReader reader, GroupEventSource events) {
        this.reader = reader;
        this.events = events;
    }

    /** See {@link PrefixWatch#join}. */
    synchronized CompletableFuture<PrefixView> join(OfPrefix query, @Nullable String after) {
        if (stopping) {
            throw stopped();
        }
        if (after != null) {
            reader.groups(query).forEach(group -> followers.computeIfAbsent(group, this::follow));
        }
        return byCache.computeIfAbsent(query.cache(), _ -> new TreeMap<>())
                .computeIfAbsent(query.prefix(), _ -> open(query))
                .join(after);
    }

    private Thread follow(int group) {
        return Thread.ofVirtual().name("view-events").start(() -> events.follow(group, "cache.", new Invalidator()));
    }

    private PrefixWatch open(OfPrefix query) {
        var watch = new PrefixWatch(() -> reader.read(query));
        Thread.ofVirtual().name("view").start(() -> {
            try {
                watch.run(() -> retire(query, watch));
            } catch (InterruptedException _) {
                watch.fail(stopped());
            }
        });
        return watch;
    }

    /** Removes the watch if no request uses it. */
    private synchronized boolean retire(OfPrefix query, PrefixWatch watch) {
        if (!watch.isIdle()) {
            return false;
        }
        byCache.computeIfPresent(query.cache(), (_, watches) -> {
            watches.remove(query.prefix());
            return watches.isEmpty() ? null : watches;
        });
        if (byCache.isEmpty()) {
            followers.values().forEach(Thread::interrupt);
            followers.clear();
        }
        return true;
    }

    synchronized List<PrefixWatch> all() {
        return byCache.values().stream()
                .flatMap(watches -> watches.values().stream())
                .toList();
    }

    /** @param key null if any key may have changed */
    private synchronized void changed(CacheName cache, @Nullable String key) {
        var watches = byCache.getOrDefault(cache, Collections.emptyNavigableMap());
        (key == null ? watches.values() : matching(watches, key)).forEach(PrefixWatch::invalidate);
    }

    /** Returns the values of all prefixes of the key, without visiting the whole map. */
    static <V> List<V> matching(NavigableMap<String, V> byPrefix, String key) {
        var found = new ArrayList<V>();
        var entry = byPrefix.floorEntry(key);
        while (entry != null) {
            if (key.startsWith(entry.getKey())) {
                found.add(entry.getValue());
                entry = byPrefix.lowerEntry(entry.getKey());
            } else {
                int common = Arrays.mismatch(key.toCharArray(), entry.getKey().toCharArray());
                entry = byPrefix.floorEntry(key.substring(0, common));
            }
        }
        return found;
    }

    synchronized void start() {
        stopping = false;
    }

    /** Ends all requests, so that they do not delay the shutdown. */
    synchronized void stop() {
        stopping = true;
        all().forEach(watch -> watch.fail(stopped()));
    }

    private static NoLeaderException stopped() {
        return new NoLeaderException("this node is stopping");
    }

    private final class Invalidator implements GroupEventSource.Listener {

        @Override
        public void event(String name, Map<String, Object> fields) {
            changed(new CacheName(name), (String) fields.get("key"));
        }

        @Override
        public void gap() {
            all().forEach(PrefixWatch::invalidate);
        }
    }
}
