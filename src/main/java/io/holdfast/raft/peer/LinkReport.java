package io.holdfast.raft.peer;

import java.util.List;

/**
 * A running node's statement about its links, which greetings carry and other nodes relay.
 *
 * @param ageMillis how long ago the node made it
 * @param unreached the nodes that do not answer its pings
 * @param led the groups that it leads
 * @param declinesLeadership whether it is stopping, or its disk or HTTP port has stalled recently
 */
public record LinkReport(
        String node, long ageMillis, List<String> unreached, List<PeerResponse.Led> led, boolean declinesLeadership) {

    public LinkReport withAge(long millis) {
        return new LinkReport(node, millis, unreached, led, declinesLeadership);
    }
}
