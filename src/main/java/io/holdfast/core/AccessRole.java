package io.holdfast.core;

/** The permission level of a principal. Each role includes those before it. */
public enum AccessRole {
    /** Read state. */
    READER,
    /** Acquire, release, send, receive, store. */
    WRITER,
    /** Act on resources that others own: force-release, purge, transfer. */
    OPERATOR,
    /** Manage keys and permissions. */
    ADMIN;

    /** Parses the form that {@link #word} returns. */
    public static AccessRole parse(String text) {
        for (var role : values()) {
            if (role.word().equals(text)) {
                return role;
            }
        }
        throw new IllegalArgumentException(
                "a role must be one of reader, writer, operator, admin, not \"" + text + "\"");
    }

    public String word() {
        return switch (this) {
            case READER -> "reader";
            case WRITER -> "writer";
            case OPERATOR -> "operator";
            case ADMIN -> "admin";
        };
    }

    public boolean includes(AccessRole other) {
        return compareTo(other) >= 0;
    }
}
