package io.holdfast.client;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads and watches the prefixes of one cache. The circuit breaker is bypassed: a view needs all data groups, so its
 * failure is no outage of the cache.
 */
record CacheViews(CacheRequests requests, BackgroundTasks background) {

    /** A node that is cut off from the cluster delays a change by up to this long. */
    private static final Duration POLL = Duration.ofSeconds(10);

    Map<String, CacheEntry> read(String prefix) {
        return entries(requests.breaker()
                .cluster
                .send(Request.get(target(prefix)).within(requests.breaker().limit))
                .json());
    }

    Watch watch(String prefix, Consumer<Map<String, CacheEntry>> listener) {
        var poll = new Poll(target(prefix), Objects.requireNonNull(listener, "listener"));
        return Watch.start(background, "prefix \"" + prefix + "\" of cache " + requests.cache(), poll);
    }

    private String target(String prefix) {
        return Request.path("caches", requests.cache(), "view") + "?base64=true&prefix=" + Request.encode(prefix);
    }

    private static Map<String, CacheEntry> entries(JsonObject view) {
        var entries = new TreeMap<String, CacheEntry>();
        for (var item : view.objects("entries")) {
            boolean isStale = Boolean.TRUE.equals(item.members().get("stale"));
            entries.put(
                    item.text("key"), new CacheEntry(Content.decode(item, "value"), item.token("version"), isStale));
        }
        return Collections.unmodifiableMap(entries);
    }

    private final class Poll implements InterruptibleTask {

        private final String target;
        private final Consumer<Map<String, CacheEntry>> listener;

        /** The last reported state: null until the listener has returned, and empty while the cache does not exist. */
        private @Nullable String state;

        Poll(String target, Consumer<Map<String, CacheEntry>> listener) {
            this.target = target;
            this.listener = listener;
        }

        @Override
        public void run() throws InterruptedException {
            var request = state == null || state.isEmpty()
                    ? Request.get(target)
                    : Request.get(target + "&after=" + state + "&wait=" + Request.duration(POLL))
                            .held(POLL);
            JsonObject view;
            try {
                view = requests.breaker().cluster.sendInterruptibly(request).json();
            } catch (HoldfastException e) {
                if (e.code().equals("cache-unknown")) {
                    report("", Map.of());
                }
                throw e;
            }
            report(view.requiredText("state"), entries(view));
        }

        private void report(String next, Map<String, CacheEntry> entries) {
            if (!next.equals(state)) {
                state = null;
                listener.accept(entries);
                state = next;
            }
        }
    }
}
