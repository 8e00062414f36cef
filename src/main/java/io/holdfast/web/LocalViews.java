package io.holdfast.web;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroup;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The shards of a queue or the partitions of a cache, read from this node's replicas without contacting other nodes.
 *
 * @param unavailableGroups the data group of each part that could not be read
 */
public record LocalViews<V>(List<V> views, List<String> unavailableGroups) {

    /** The query for one part, and the data group that stores the part. */
    public record Source<V extends RemoteQueryResult>(DataGroup group, RemoteQuery<V> query) {

        private @Nullable V readIfAvailable() {
            try {
                return group.askLocal(query);
            } catch (ClusterException _) {
                return null;
            }
        }
    }

    /** @param isCurrent false for a part of a deleted queue or cache of the same name, which is about to be dropped */
    public static <V extends RemoteQueryResult> LocalViews<V> read(List<Source<V>> sources, Predicate<V> isCurrent) {
        var views = new ArrayList<V>();
        var unavailable = new ArrayList<String>();
        for (var source : sources) {
            var view = source.readIfAvailable();
            if (view == null) {
                unavailable.add(source.group().name());
            } else if (isCurrent.test(view)) {
                views.add(view);
            }
        }
        return new LocalViews<>(views, unavailable);
    }

    /** Reads only the parts that this node leads, so that a sum over all nodes counts each part once. */
    public static <V extends RemoteQueryResult> List<V> led(List<Source<V>> sources) {
        var views = new ArrayList<V>();
        for (var source : sources) {
            var view = source.group().leads() ? source.group().askLocal(source.query()) : null;
            if (view != null) {
                views.add(view);
            }
        }
        return views;
    }
}
