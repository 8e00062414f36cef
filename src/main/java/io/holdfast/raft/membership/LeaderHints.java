package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.Led;
import io.holdfast.raft.ratis.LeaderPosition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Leaders and members of the data groups that this node has no replica of, as those leaders report them in their
 * answers to pings. The information is about a second old: it is used only for routing.
 */
public final class LeaderHints {

    /** A hint that is not repeated for this long is dropped. */
    private static final long TTL_MILLIS = 5_000;

    /** @param node the leader */
    private record Hint(String node, Led led, long heardMillis) {}

    private final PeerDirectory peerDirectory;
    private final Map<String, Hint> byGroup = new ConcurrentHashMap<>();

    public LeaderHints(PeerDirectory peerDirectory) {
        this.peerDirectory = peerDirectory;
    }

    /** Records what a node reports. If two nodes claim to lead a group, the one with the later term wins. */
    void heard(PeerResponse.Pong pong, long nowMillis) {
        var reported = pong.led().stream().map(Led::group).toList();
        byGroup.values()
                .removeIf(known -> known.node().equals(pong.node())
                        && !reported.contains(known.led().group()));
        for (var led : pong.led()) {
            byGroup.merge(
                    led.group(),
                    new Hint(pong.node(), led, nowMillis),
                    (known, heard) -> known.led().term() > led.term() ? known : heard);
        }
    }

    /** Drops old hints; called about every second with a monotonic time. */
    void tick(long nowMillis) {
        byGroup.values().removeIf(hint -> nowMillis - hint.heardMillis() > TTL_MILLIS);
    }

    /** The reported leader of the group; null if there is no hint. */
    public @Nullable ClusterNode leader(String group) {
        var hint = byGroup.get(group);
        return hint == null ? null : peerDirectory.node(hint.node());
    }

    /** What the leader of the group reported; null if there is no hint. */
    @Nullable
    Led of(String group) {
        var hint = byGroup.get(group);
        return hint == null ? null : hint.led();
    }

    /** Those of the groups that this node leads, as reported to other nodes. */
    public static List<Led> own(Collection<LocalGroup> groups) {
        return groups.stream()
                .filter(LocalGroup::leads)
                .map(LeaderHints::led)
                .filter(Objects::nonNull)
                .toList();
    }

    private static @Nullable Led led(LocalGroup group) {
        var here = group.division();
        var position = LeaderPosition.of(here);
        return here == null || position == null
                ? null
                : new Led(group.name(), position.term(), NodeRegistry.requiredPeers(here));
    }
}
