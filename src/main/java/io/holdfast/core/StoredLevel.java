package io.holdfast.core;

/**
 * Converts between a feature level and the record components that store it. Nodes below level 7 cannot read the integer
 * component, so lower levels are stored as flags, and the integer is 0.
 */
public final class StoredLevel {

    private StoredLevel() {}

    /** Returns the value of the integer component. */
    public static int encode(int level) {
        return level >= FeatureBound.ISOLATION ? level : 0;
    }

    /** Returns the level that the flags and the integer component represent. */
    public static int decode(boolean hasLevel4, boolean hasLevel6, int stored) {
        if (stored != 0) {
            return stored;
        }
        if (hasLevel6) {
            return FeatureBound.RECLAMATION;
        }
        return hasLevel4 ? FeatureBound.REVISED_RULES : FeatureBound.FIRST;
    }
}
