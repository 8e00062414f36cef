package io.holdfast.membergroup;

/** Limits of member groups. They are constants, not properties, because all replicas must apply a log entry alike. */
public final class MemberGroupLimits {

    /** Maximum number of groups with members. */
    public static final int GROUPS_MAX = 100_000;
    /** Maximum number of members of one group. */
    public static final int MEMBERS_MAX = 10_000;
    /** Maximum number of memberships of one session, over all groups. */
    public static final int SESSION_ROWS_MAX = 1_000;

    public static final int VALUE_LENGTH_MAX = 1_024;
    /**
     * Maximum number of empty groups whose version is kept for clients that watch them; the oldest are dropped first.
     */
    public static final int EMPTY_MAX = 10_000;

    private MemberGroupLimits() {}
}
