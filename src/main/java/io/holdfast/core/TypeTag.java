package io.holdfast.core;

/**
 * The number and version that identify a record on the wire. A released pair is frozen, in layout and in meaning;
 * components are only added at the end, marked with {@link Since} or under a new version.
 */
public record TypeTag<T>(int number, int version, Class<? extends T> type) {

    public static final int NUMBER_MAX = 255;

    public TypeTag {
        if (number < 0 || number > NUMBER_MAX || version < 1 || version > NUMBER_MAX) {
            throw new IllegalArgumentException("tag out of range: " + number + " v" + version);
        }
        if (!type.isRecord()) {
            throw new IllegalArgumentException(type + " is not a record");
        }
    }
}
