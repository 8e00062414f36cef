package io.holdfast.lock.web;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.holdfast.core.Owner;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.testing.LogCapture;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class DeadlockLogTest {

    private static final List<String> PAIR = List.of("alice", "bob");

    private final InMemoryCoordinationGroup group = new InMemoryCoordinationGroup();
    private final DeadlockLog deadlockLog = new DeadlockLog(group);
    private int sessions;

    @AutoClose
    private final LogCapture log = new LogCapture("io.holdfast.story", Level.INFO);

    @Test
    void deadlockIsLoggedOnceWithItsVictimAndCycle() {
        deadlock(PAIR);

        deadlockLog.tick();
        deadlockLog.tick();

        assertThat(log.lines()).containsExactly("""
                INFO deadlock=1 victim="bob" cycle: "bob" waits for "lock1", "alice" waits for "lock2\"""");
    }

    @Test
    void nameCannotEndTheQuotationOrTheLine() {
        deadlock(List.of("alice", "\"\n\u001b\u2028\u202e\\$1{}é"));

        deadlockLog.tick();

        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("victim=\"\\u0022\\u000a\\u001b\\u2028\\u202e\\u005c$1{}é\" cycle");
    }

    @Test
    void burstIsLimitedToItsLatestDeadlocks() {
        for (int i = 0; i < 30; i++) {
            deadlock(PAIR);
        }

        deadlockLog.tick();
        deadlockLog.tick();

        assertThat(log.lines()).hasSize(DeadlockLog.LINES_PER_TICK_MAX);
        assertThat(log.lines().getLast()).startsWith("INFO deadlock=30 ");
    }

    @Test
    void longCycleIsAbbreviated() {
        deadlock(Collections.nCopies(DeadlockLog.LINKS_MAX + 5, "worker"));

        deadlockLog.tick();

        assertThat(log.lines()).singleElement().asString().endsWith("\"lock8\", and 5 more");
    }

    @Test
    void newLeaderLogsOnlyRecentDeadlocks() {
        deadlock(PAIR);
        group.pass(DeadlockLog.AGE_MILLIS_MAX + 1);
        deadlock(PAIR);
        group.follow(InMemoryCoordinationGroup.N2);
        deadlockLog.tick();
        assertThat(log.lines()).isEmpty();

        group.lead();
        deadlockLog.tick();

        assertThat(log.lines()).singleElement().asString().startsWith("INFO deadlock=2 ");
    }

    /** Each owner acquires a new lock, and then requests that of the next owner. */
    private void deadlock(List<String> names) {
        var owners = new ArrayList<Owner>();
        int first = sessions + 1;
        for (var name : names) {
            var owner = new Owner(new SessionId(0, ++sessions), name);
            group.submit(Request.unkeyed(new OpenSession(owner.session(), "", 600_000, Map.of())));
            acquire(owner, sessions);
            owners.add(owner);
        }
        for (int i = 0; i < owners.size(); i++) {
            acquire(owners.get(i), first + (i + 1) % owners.size());
        }
    }

    private void acquire(Owner owner, int lock) {
        group.submit(Request.unkeyed(new Acquire(new LockName("lock" + lock), owner, LockMode.X, 60_000, 0)));
    }
}
