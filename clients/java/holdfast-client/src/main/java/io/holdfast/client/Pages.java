package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** Reads a list of the HTTP API. */
final class Pages {

    private static final System.Logger LOG = System.getLogger(Pages.class.getName());

    /** The largest page that every list supports. */
    private static final int PAGE_MAX = 50;

    private Pages() {}

    /** Returns the items of all pages, up to the query's limit if it has one. */
    static List<JsonObject> read(ClusterClient cluster, String path, Map<String, ?> query) {
        return read(cluster, path, query, cluster.limit);
    }

    static List<JsonObject> read(ClusterClient cluster, String path, Map<String, ?> query, Duration requestLimit) {
        var items = new ArrayList<JsonObject>();
        var parameters = new LinkedHashMap<String, Object>(query);
        int limit = query.get("limit") instanceof Integer count ? count : Integer.MAX_VALUE;
        while (true) {
            parameters.replace("limit", Math.min(PAGE_MAX, limit - items.size()));
            var target = new StringJoiner("&", path + "?", "").setEmptyValue(path);
            parameters.forEach((name, value) -> target.add(name + "=" + Request.encode(String.valueOf(value))));
            var page = cluster.send(Request.get(target.toString()).within(requestLimit))
                    .json();
            items.addAll(page.objects(path.substring(path.lastIndexOf('/') + 1)));
            for (var gap : List.of("missingNodes", "unavailable", "unavailableGroups")) {
                if (!page.list(gap).isEmpty()) {
                    LOG.log(Level.WARNING, "the list {0} is incomplete; {1}: {2}", path, gap, page.list(gap));
                }
            }
            if (page.text("cursor").isEmpty() || items.size() >= limit) {
                return items;
            }
            parameters.put("cursor", page.text("cursor"));
        }
    }
}
