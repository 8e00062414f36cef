package io.holdfast.diagnosis;

import java.util.List;

/** A bean that applies rules to facts which this node has. It is called every few seconds, and for each report. */
public interface FindingSource {

    /**
     * Returns the current findings, without contacting other nodes. An exception means that facts are missing, and
     * makes the diagnosis incomplete.
     */
    List<Finding> findings();
}
