package io.holdfast.web;

import io.holdfast.cluster.FeatureLevel;
import io.holdfast.core.FeatureBound;

/** A feature level that a test can switch. */
public final class SwitchableFeatureLevel implements FeatureLevel {

    private volatile int level = FeatureBound.CURRENT;

    public void set(int agreed) {
        level = agreed;
    }

    @Override
    public int agreed() {
        return level;
    }
}
