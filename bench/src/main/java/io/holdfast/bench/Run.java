package io.holdfast.bench;

/**
 * One measurement of one system at one thread count.
 *
 * @param failure the reason why the run is invalid; empty on success
 */
record Run(String system, int round, int clients, Measurement measured, String failure) {

    static Run of(String system, int round, int clients, Measurement measured) {
        return new Run(system, round, clients, measured, measured.operations() == 0 ? "no operation completed" : "");
    }

    static Run failed(String system, int round, int clients, String why) {
        return new Run(system, round, clients, Measurement.NONE, why);
    }

    Run inRound(int other) {
        return new Run(system, other, clients, measured, failure);
    }

    boolean isValid() {
        return failure.isEmpty();
    }
}
