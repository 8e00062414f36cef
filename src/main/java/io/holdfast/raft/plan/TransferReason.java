package io.holdfast.raft.plan;

/** The reason for a leadership transfer. */
public enum TransferReason {
    SHUTDOWN("this node is stopping"),
    REMOVAL("this node is being removed"),
    MIGRATION("the group is moving to other nodes"),
    BALANCE("another node is the preferred leader"),
    LATER_TERM("a joining peer has seen a later term"),
    FAILED_SERVICE("this node fails to serve"),
    SLOW_SERVICE("this node serves more slowly than the others"),
    BLOCKED_LINK("another node is connected with more nodes"),
    DISTRUST("this replica is out of service");

    private final String description;

    TransferReason(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }

    /** Whether the successor must first confirm that it is ready to lead. */
    public boolean needsConsent() {
        return this == BALANCE;
    }
}
