package io.holdfast.linearizability;

/** The result of checking a history. */
public sealed interface Verdict {

    /** The history is linearizable: some order of all operations explains every output. */
    record Linearizable(int partitions, int operations, long steps) implements Verdict {}

    /** The history is not linearizable. */
    record Violation(CounterExample counterExample) implements Verdict {

        @Override
        public String toString() {
            return counterExample.toString();
        }
    }

    /** The search was aborted. This proves nothing, and counts as a failure. */
    record Undecided(Object partition, int operations, long steps) implements Verdict {}
}
