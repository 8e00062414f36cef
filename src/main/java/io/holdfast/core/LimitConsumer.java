package io.holdfast.core;

/**
 * Something that uses up a {@link Limit}.
 *
 * @param kind {@code principal}, or a kind of resource such as {@code queue}
 */
public record LimitConsumer(String kind, String name) {

    public static final LimitConsumer NONE = new LimitConsumer("", "");

    public static LimitConsumer queue(String name) {
        return new LimitConsumer("queue", name);
    }

    public static LimitConsumer cache(String name) {
        return new LimitConsumer("cache", name);
    }

    /** Returns {@link #NONE} for the empty principal of a cluster without authentication. */
    public static LimitConsumer principal(String name) {
        return name.isEmpty() ? NONE : new LimitConsumer("principal", name);
    }

    /** The idempotency keys of a principal, with their results. */
    public static LimitConsumer keysOf(String principal) {
        return new LimitConsumer("idempotency-keys", principal);
    }

    @Override
    public String toString() {
        return name.isEmpty() ? kind : kind + " " + name;
    }
}
