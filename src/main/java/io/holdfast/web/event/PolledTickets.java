package io.holdfast.web.event;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.holdfast.cluster.EventFeed;
import io.holdfast.core.Limit;
import io.holdfast.core.TicketId;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.springframework.stereotype.Component;

/**
 * The tickets whose outcome this node returns to a held request, so that the session's feed need not announce it too. A
 * ticket that is evicted here costs only a redundant event.
 */
@Component
public final class PolledTickets implements UsageSource {

    private final Cache<String, Boolean> tickets = Caffeine.newBuilder()
            .maximumSize(EventFeed.KEPT_MAX)
            .expireAfterWrite(Duration.ofSeconds(10))
            .executor(Runnable::run)
            .build();

    /**
     * Runs a wait for the ticket. The caller must read the ticket afterwards and return its state: it may have ended,
     * unannounced, just after the timeout.
     *
     * @param wait returns whether the ticket has ended
     */
    public void poll(TicketId ticket, BooleanSupplier wait) {
        boolean hasEnded = false;
        tickets.put(ticket.toString(), true);
        try {
            hasEnded = wait.getAsBoolean();
        } finally {
            if (!hasEnded) {
                tickets.invalidate(ticket.toString());
            }
        }
    }

    boolean includes(ApiEvent event) {
        return event.fields().get("ticket") instanceof String ticket && tickets.getIfPresent(ticket) != null;
    }

    @Override
    public void reportUsage(UsageReport report) {
        tickets.cleanUp();
        report.add(Limit.POLLED_TICKETS, tickets.estimatedSize(), EventFeed.KEPT_MAX);
    }
}
