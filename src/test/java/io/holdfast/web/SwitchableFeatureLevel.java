package io.holdfast.web;

import io.holdfast.cluster.FeatureLevel;
import io.holdfast.core.FeatureBound;

/** A feature level that a test can switch. */
public final class SwitchableFeatureLevel implements FeatureLevel {

    private volatile boolean current = true;

    public void set(boolean isCurrent) {
        current = isCurrent;
    }

    @Override
    public int agreed() {
        return current ? FeatureBound.CURRENT : FeatureBound.FIRST;
    }
}
