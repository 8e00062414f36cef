package io.holdfast.bench;

import java.util.Locale;

/** The parts that the workload "report" has in addition to each {@link ClientPart}. */
enum ReportPart {
    WORKERS,
    FAILOVER,
    IDLE;

    String optionName() {
        return name().toLowerCase(Locale.ROOT);
    }
}
