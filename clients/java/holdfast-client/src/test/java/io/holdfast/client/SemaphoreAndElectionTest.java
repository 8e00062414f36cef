package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class SemaphoreAndElectionTest {

    private FakeNode node;
    private Holdfast holdfast;

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode();
        holdfast = node.client().build();
    }

    @AfterEach
    void stop() {
        holdfast.close();
        node.close();
    }

    @Test
    void permitsAreAcquiredAndReleased() throws InterruptedException {
        var semaphore = holdfast.semaphore("db/main");
        node.on("/acquire", Answer.json(202, Map.of("state", "WAITING", "ticket", "7")));
        node.on("/db%2Fmain/tickets/7", Answer.json(200, Map.of("state", "HELD", "token", "31", "permits", 2)));
        try (var permits = semaphore.acquire(2)) {
            assertEquals(31, permits.token());
            assertEquals(2, permits.count());
            assertTrue(permits.isHeld());
        }
        assertEquals("31", node.calls("/db%2Fmain/release").get(0).json().text("token"));
        node.on("/acquire", Answer.problem(409, "permits-exhausted"));
        assertTrue(semaphore.tryAcquire(1, Duration.ZERO).isEmpty());
    }

    @Test
    void closingLostPermitsThrows() throws InterruptedException {
        node.on("/acquire", Answer.json(200, Map.of("state", "HELD", "token", "31")));
        var permits = holdfast.semaphore("db").acquire(1);
        node.on("/release", Answer.problem(409, "permits-lost"));
        assertThrows(GrantLostException.class, permits::close);
    }

    @Test
    void leadershipLastsUntilItIsClosed() throws InterruptedException {
        var election = holdfast.election("scheduler");
        node.on("/campaign", Answer.json(200, Map.of("state", "LEADING", "term", "41")));
        var leadership = election.campaign("http://10.0.0.1:9000");
        assertEquals(41, leadership.term());
        leadership.proclaim("http://10.0.0.1:9001");
        assertEquals(
                "http://10.0.0.1:9001", node.calls("/proclaim").get(0).json().text("value"));
        leadership.close();
        assertEquals("41", node.calls("/resign").get(0).json().text("term"));
        assertThrows(IllegalStateException.class, () -> leadership.proclaim("late"));
    }

    @Test
    void rejectedProclamationEndsTheLeadership() throws InterruptedException {
        var election = holdfast.election("scheduler");
        node.on("/campaign", Answer.json(200, Map.of("state", "LEADING", "term", "41")));
        var leadership = election.campaign("");
        node.on("/proclaim", Answer.problem(409, "leadership-lost"));
        assertThrows(GrantLostException.class, () -> leadership.proclaim("late"));
        assertFalse(leadership.isHeld());
        node.on("/campaign", Answer.problem(409, "election-taken"));
        assertTrue(election.tryCampaign("", Duration.ZERO).isEmpty());
        assertTrue(election.leader().isEmpty());
        var leader = Map.of("candidate", "bob", "value", "x", "term", "42");
        node.on("GET /api/v1/elections/scheduler", Answer.json(200, Map.of("leader", leader)));
        assertEquals(new Election.Leader("bob", "x", 42), election.leader().orElseThrow());
    }

    @Test
    void candidacyCampaignsAgainAfterAFailedCallbackAndAfterSteppingDown() throws InterruptedException {
        var terms = new AtomicLong();
        node.on("/campaign", call -> Answer.json(200, Map.of("term", Long.toString(terms.incrementAndGet()))));
        var elected = new LinkedBlockingQueue<Leadership>();
        try (var candidacy = holdfast.election("scheduler").participate("", leadership -> {
            if (leadership.term() == 1) {
                throw new IllegalStateException("expected by the test");
            }
            elected.add(leadership);
        })) {
            elected.take().close();
            assertEquals(3, elected.take().term());
            assertTrue(candidacy.isLeader());
        }
        assertEquals(3, node.calls("/resign").size());
    }

    @Test
    void closingTheClientResignsOnlyAfterTheCallbacksHaveReturned() throws InterruptedException {
        node.on("/campaign", Answer.json(200, Map.of("term", "1")));
        var events = new LinkedBlockingQueue<String>();
        holdfast.election("scheduler").participate("", new LeadershipListener() {
            @Override
            public void onElected(Leadership leadership) throws InterruptedException {
                events.add("elected");
                Thread.sleep(Long.MAX_VALUE);
            }

            @Override
            public void onRevoked(Leadership leadership) {
                Waits.sleep(200);
                events.add("held " + leadership.isHeld() + ", interrupted " + Thread.interrupted());
            }
        });
        assertEquals("elected", events.take());
        holdfast.close();
        assertEquals("held true, interrupted false", events.poll());
        assertEquals(1, node.calls("/resign").size());
    }
}
