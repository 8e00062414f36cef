package io.holdfast.lock.web;

import static io.holdfast.lock.LockPrimitive.LOCKS;
import static java.util.stream.Collectors.joining;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.lock.Deadlock;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the latest deadlocks on the leader, each with its victim and its cycle. */
final class DeadlockLog {

    static final int LINES_PER_TICK_MAX = 10;
    static final int LINKS_MAX = 8;

    /** Older deadlocks were logged by an earlier leader, or before a restart. */
    static final long AGE_MILLIS_MAX = 10_000;

    private static final Pattern ESCAPED = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}\"\\\\]");
    private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.story");

    private final CoordinationGroup group;
    private long lastNumber;

    DeadlockLog(CoordinationGroup group) {
        this.group = group;
    }

    void tick() {
        if (!group.leads()) {
            return;
        }
        var newestFirst = group.readLocal(LOCKS, (locks, _) -> locks.queries().deadlocks());
        for (var deadlock :
                newestFirst.stream().limit(LINES_PER_TICK_MAX).toList().reversed()) {
            if (deadlock.number() > lastNumber && group.nowMillis() - deadlock.atMillis() <= AGE_MILLIS_MAX) {
                lastNumber = deadlock.number();
                LOG.info(
                        "deadlock={} victim={} cycle: {}",
                        lastNumber,
                        quote(deadlock.victim().name()),
                        cycle(deadlock));
            }
        }
    }

    private static String cycle(Deadlock deadlock) {
        int omitted = deadlock.cycle().size() - LINKS_MAX;
        return deadlock.cycle().stream()
                .limit(LINKS_MAX)
                .map(link -> quote(link.owner().name()) + " waits for "
                        + quote(link.lock().value()))
                .collect(joining(", ", "", omitted > 0 ? ", and " + omitted + " more" : ""));
    }

    /** Quotes a user's name, so that it cannot end the quotation or the line, or control a terminal. */
    private static String quote(String name) {
        return '"'
                + ESCAPED.matcher(name)
                        .replaceAll(found -> "\\\\u%04x".formatted(found.group().codePointAt(0)))
                + '"';
    }
}
