package io.holdfast.nodes;

import io.holdfast.core.Text;

/**
 * The limits of the node registry. They never change and are not configurable, because they decide how a log entry is
 * applied.
 */
public final class NodeLimits {

    /** The maximum number of registered nodes. Removed nodes are kept until their space is needed. */
    public static final int NODES_MAX = 64;

    public static final int NAME_LENGTH_MAX = 64;
    public static final int ADDRESS_LENGTH_MAX = 512;

    /** The maximum number of data groups that can be assigned to particular nodes. */
    public static final int GROUPS_MAX = 64;

    /** The maximum number of nodes that a data group can be assigned to. */
    public static final int COPIES_MAX = 16;

    /** Describes valid zones and regions in error messages. Every Kubernetes label value is valid. */
    public static final String LABEL_SYNTAX = "1 to 63 letters, digits, dots, dashes and underscores";

    static final int LEADER_REGIONS_MAX = 16;

    private NodeLimits() {}

    /** Whether the text is a valid zone or region. */
    public static boolean isLabel(String text) {
        return text.matches("[A-Za-z0-9._-]{1,63}");
    }

    static void checkLabel(String kind, String label) {
        if (!isLabel(label)) {
            throw new IllegalArgumentException("a " + kind + " must have " + LABEL_SYNTAX);
        }
    }

    static void checkGroup(int group) {
        if (group < 0 || group >= GROUPS_MAX) {
            throw new IllegalArgumentException("a data group number must be from 0 to " + (GROUPS_MAX - 1));
        }
    }

    static void checkName(String name) {
        if (name.isEmpty() || name.length() > NAME_LENGTH_MAX) {
            throw new IllegalArgumentException("a node's name must have 1 to " + NAME_LENGTH_MAX + " characters");
        }
        Text.check("a node's name", name);
    }

    static void checkPlace(String place) {
        if (place.isEmpty() || place.length() > ADDRESS_LENGTH_MAX) {
            throw new IllegalArgumentException("a node's address must have 1 to " + ADDRESS_LENGTH_MAX + " characters");
        }
        Text.check("a node's address", place);
    }
}
