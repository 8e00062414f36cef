package io.holdfast.cache.access;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.TransitionCause;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The port for inspecting which nodes have copies of an entry, as the nodes themselves and the entry's home see it. */
public interface CoherenceInspector {

    /**
     * The state of an entry on one node, as that node reports it.
     *
     * @param answered false if the node did not answer in time; the other values are empty then
     * @param state M, E, S or I, or the transient state of a request in flight: IS_D, IS_DI, IM_P, IM_PI
     * @param version of its copy; 0 if it has none
     * @param readable whether the copy may be read now
     * @param leaseMillis remaining time of the node's lease by its own clock; zero or negative if it has none
     * @param clients the clients of the node that may have a copy
     * @param recording null until every node of the cluster can record transitions
     */
    record AtNode(
            String node,
            boolean answered,
            String state,
            long version,
            boolean readable,
            long leaseMillis,
            List<String> clients,
            @Nullable Recording recording) {

        public AtNode {
            clients = List.copyOf(clients);
        }

        public static AtNode unanswered(String node) {
            return new AtNode(node, false, "", 0, false, 0, List.of(), null);
        }
    }

    /**
     * A change of state of a node's copy.
     *
     * @param epochMillis the time by the node's wall clock
     * @param from M, E, S or I, as is {@code to}
     * @param version the version of the copy that the node has afterwards, or else had before
     */
    record Transition(long epochMillis, String from, String to, long version, TransitionCause cause) {}

    /**
     * The latest transitions of a node's copy, oldest first.
     *
     * @param omitted the number of earlier transitions since the start of the recording
     */
    record Recording(long sinceEpochMillis, long omitted, List<Transition> transitions) {

        public Recording {
            transitions = List.copyOf(transitions);
        }
    }

    /**
     * The state of an entry according to its home.
     *
     * @param holders nodes that may have a copy
     * @param owner the node that has the only copy; null if there is none
     * @param awaited nodes with an unacknowledged invalidation
     * @param changes number of changes of the entry in flight
     * @param sweeping whether a purge or clear of its cache is in flight
     */
    record AtHome(
            String node,
            long term,
            List<String> holders,
            @Nullable String owner,
            List<String> awaited,
            int changes,
            boolean sweeping) {

        public AtHome {
            holders = List.copyOf(holders);
            awaited = List.copyOf(awaited);
        }
    }

    /** @param home null if no node claims to be the home */
    record Views(@Nullable AtHome home, List<AtNode> nodes) {

        public Views {
            nodes = List.copyOf(nodes);
        }
    }

    /** Queries these nodes in parallel, and waits briefly for their answers. They start to record transitions. */
    Views of(CacheKey key, List<String> nodes);

    /**
     * The number of copies that a node has of one data group's entries, by state.
     *
     * @param leaseMillis remaining time of the node's lease by its own clock; zero or negative if it has none
     * @param shared the number of shared copies
     */
    record CopyCounts(String group, long leaseMillis, long shared, long exclusive, long modified) {}

    /**
     * Queries these nodes in parallel, and waits for a short time. Nodes that do not answer are missing from the
     * result.
     */
    Map<String, List<CopyCounts>> copyCountsByNode(Set<String> nodes);

    /** How often a lease of this node expired while it had copies under it, since the node started. */
    long leaseLapses();

    /** The number of copies that this node has of the cache's entries, by state. */
    Map<String, Long> lines(CacheName cache);

    /** Counters of the invalidations that this node has sent as the home of entries of the cache, since it started. */
    InvalidationCounts invalidationCounts(CacheName cache);

    /**
     * Counters of invalidations.
     *
     * @param sent invalidations, including retries
     * @param meanMillis average time until a node acknowledged a batch of invalidations
     * @param leaseWaits how often changes had to wait until a node's lease expired
     */
    record InvalidationCounts(long sent, long acknowledged, double meanMillis, long leaseWaits) {}

    /** Counters of this node's refresh requests for entries of the cache, since it started. */
    RefreshCounts refreshCounts(CacheName cache);

    /**
     * Counters of refresh requests: a node sends one when a copy that it has read is invalidated.
     *
     * @param kept requests whose new value was cached
     * @param vain requests whose new value was not received or not cached
     */
    record RefreshCounts(long kept, long vain) {}
}
