package io.holdfast.concurrent;

import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.springframework.stereotype.Component;

/** Creates the tasks for one node's {@link PeriodicWork}, and measures their rounds. */
@Component
public final class PeriodicScheduler implements MeterBinder {

    private record Totals(LongAdder rounds, LongAdder nanos) {}

    private final Map<String, PeriodicThread> threads = new ConcurrentHashMap<>();
    private final Map<PeriodicWork, Totals> totals = new ConcurrentHashMap<>();

    /** Creates a task that runs at the period of the table. */
    public PeriodicTask task(PeriodicWork work, Runnable round) {
        var thread = threadOf(work);
        return create(work, () -> {
            round.run();
            return thread.nextMultipleNanos(work.period());
        });
    }

    /** Creates a task in which each round returns the delay before the next. */
    public PeriodicTask selfPaced(PeriodicWork work, Supplier<Duration> round) {
        return create(work, () -> {
            var delay = round.get();
            return System.nanoTime() + delay.toNanos();
        });
    }

    private PeriodicTask create(PeriodicWork work, LongSupplier round) {
        var measured = totalsOf(work);
        return new PeriodicTask(work, threadOf(work), () -> {
            long startNanos = System.nanoTime();
            try {
                return round.getAsLong();
            } finally {
                measured.nanos().add(System.nanoTime() - startNanos);
                measured.rounds().increment();
            }
        });
    }

    private PeriodicThread threadOf(PeriodicWork work) {
        return threads.computeIfAbsent(work.threadName(), PeriodicThread::new);
    }

    private Totals totalsOf(PeriodicWork work) {
        return totals.computeIfAbsent(work, _ -> new Totals(new LongAdder(), new LongAdder()));
    }

    @Override
    public void bindTo(MeterRegistry meters) {
        for (var work : PeriodicWork.values()) {
            FunctionTimer.builder(
                            "holdfast.periodic.task",
                            totalsOf(work),
                            measured -> measured.rounds().sum(),
                            measured -> measured.nanos().doubleValue(),
                            TimeUnit.NANOSECONDS)
                    .tag("task", work.label())
                    .description("Rounds of this node's periodic tasks")
                    .register(meters);
        }
    }
}
