package io.holdfast.core;

/** The Raft groups that hold the state of a primitive. */
public enum Scope {
    /** The coordination group, which stores sessions and locks. */
    COORDINATION,
    /** Every data group, each with its own state. */
    DATA
}
