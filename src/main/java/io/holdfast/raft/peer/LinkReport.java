package io.holdfast.raft.peer;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.Since;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A running node's statement about its links, which greetings carry and other nodes relay.
 *
 * @param ageMillis how long ago the node made it
 * @param unreached the nodes that do not answer its pings
 * @param led the groups that it leads
 * @param declinesLeadership whether it is stopping, impaired or on probation
 * @param service null while its web server is not running, and during an upgrade
 */
public record LinkReport(
        String node,
        long ageMillis,
        List<String> unreached,
        List<PeerResponse.Led> led,
        boolean declinesLeadership,
        @Since(FeatureBound.SERVICE_REPORTS) @Nullable ServiceReport service) {

    public LinkReport withAge(long millis) {
        return new LinkReport(node, millis, unreached, led, declinesLeadership, service);
    }
}
