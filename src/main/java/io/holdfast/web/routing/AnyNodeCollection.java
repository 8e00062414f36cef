package io.holdfast.web.routing;

import java.util.Map;

/**
 * A collection, such as {@code /api/v1/queues}, in which any node handles the mutations below a named resource, such
 * as {@code /api/v1/queues/jobs/messages}: they do not need the leader of the coordination group. The resources
 * themselves are created and deleted by that leader.
 *
 * @param collection the path of the collection, without a slash at its end
 * @param bodyMax the largest body in bytes, by the path below the resource's name, or by its first segment and a
 *     slash; other paths have the usual limit
 */
public record AnyNodeCollection(String collection, Map<String, Integer> bodyMax) {

    public AnyNodeCollection {
        bodyMax = Map.copyOf(bodyMax);
    }

    /** Whether any node handles mutations of this path or path template. */
    public boolean covers(String path) {
        return path.startsWith(collection + '/') && path.indexOf('/', collection.length() + 1) > 0;
    }

    int bodyMax(String path, int usual) {
        var rest = path.substring(path.indexOf('/', collection.length() + 1) + 1);
        var exact = bodyMax.get(rest);
        if (exact != null) {
            return Math.max(exact, usual);
        }
        return bodyMax.getOrDefault(rest.substring(0, rest.indexOf('/') + 1), usual);
    }
}
