package io.holdfast.web.history;

/** Contributes this node's share of some statistics to each sample of the history. */
public interface HistorySource {

    /** Records the current values. Reads only local state. */
    void record(SampleRecorder recorder);
}
