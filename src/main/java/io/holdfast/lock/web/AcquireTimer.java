package io.holdfast.lock.web;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.concurrent.TimeUnit;
import org.springframework.stereotype.Component;

/** Measures the duration of lock acquisitions by outcome, including the time that a request was held in the queue. */
@Component
final class AcquireTimer {

    private final Timer granted;
    private final Timer waiting;
    private final Timer timedOut;
    private final Timer refused;

    AcquireTimer(MeterRegistry meters) {
        granted = timer(meters, "granted");
        waiting = timer(meters, "waiting");
        timedOut = timer(meters, "timed-out");
        refused = timer(meters, "refused");
    }

    private static Timer timer(MeterRegistry meters, String outcome) {
        return Timer.builder("holdfast.lock.acquire")
                .description("Acquisitions of locks, from request to response")
                .tag("outcome", outcome)
                .register(meters);
    }

    /** @param inTime false if the wait timed out */
    void record(int status, boolean inTime, long nanos) {
        var timer = switch (status) {
            case 200 -> granted;
            case 202 -> waiting;
            default -> inTime ? refused : timedOut;
        };
        timer.record(nanos, TimeUnit.NANOSECONDS);
    }
}
