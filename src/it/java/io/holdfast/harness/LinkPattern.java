package io.holdfast.harness;

import java.util.List;
import java.util.stream.Stream;

/**
 * The patterns of blocked connections between three nodes that leave nodes 1 and 2 connected in both directions, up to
 * an exchange of these two. {@code 1>3} blocks the connections that node 1 opens to node 3.
 */
public enum LinkPattern {
    ONE_WAY("1>3"),
    ONE_LINK("1>3 3>1"),
    NO_INCOMING("1>3 2>3"),
    NO_OUTGOING("3>1 3>2"),
    CYCLE("1>3 3>2"),
    ONLY_ONE_OUTGOING("1>3 3>1 2>3"),
    ONLY_ONE_INCOMING("1>3 3>1 3>2"),
    PARTITION("1>3 3>1 2>3 3>2");

    private final String blocked;

    LinkPattern(String blocked) {
        this.blocked = blocked;
    }

    /** @param nodes the names of nodes 1, 2 and 3 */
    public List<Link> links(List<String> nodes) {
        return Stream.of(blocked.split(" "))
                .map(link -> new Link(nodes.get(link.charAt(0) - '1'), nodes.get(link.charAt(2) - '1')))
                .toList();
    }

    /** Whether node 2 is connected with both others, so that all nodes can serve if it leads. */
    public boolean hasHub() {
        return !blocked.contains("2");
    }

    @Override
    public String toString() {
        return blocked;
    }
}
