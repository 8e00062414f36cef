package io.holdfast.cache.service;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Limit;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import io.holdfast.web.ProblemException;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.stereotype.Component;

/** Limits the requests that wait on this node for an entry or a view. */
@Component
public final class WaiterLimit implements UsageSource {

    /** The part of a request that waits. */
    interface Wait<T> {
        T run() throws InterruptedException;
    }

    private final int max;
    private final AtomicInteger waiting = new AtomicInteger();

    public WaiterLimit(CacheProperties properties) {
        this.max = properties.waitersMax();
    }

    int waiting() {
        return waiting.get();
    }

    /** @throws ProblemException if too many requests are waiting */
    <T> T admit(Wait<T> wait) {
        try {
            if (waiting.incrementAndGet() > max) {
                throw new ProblemException(CacheProblems.waitersExhausted(max));
            }
            return wait.run();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new NoLeaderException("this node is stopping");
        } finally {
            waiting.decrementAndGet();
        }
    }

    @Override
    public void reportUsage(UsageReport report) {
        report.add(Limit.WAITING_READS, waiting(), max);
    }
}
