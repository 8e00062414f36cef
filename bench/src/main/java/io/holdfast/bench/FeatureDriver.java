package io.holdfast.bench;

import java.util.Optional;

/** Calls the features of one system through one interface. */
interface FeatureDriver {

    /**
     * Returns a trial of the feature, if the interface has it. A driver has one trial at a time.
     *
     * @param cleanup is closed after the trial
     */
    Optional<Trial> prepare(Feature feature, int size, Cleanup cleanup) throws Exception;
}
