package io.holdfast.lock;

import static io.holdfast.lock.LockFixture.ALICE;
import static io.holdfast.lock.LockFixture.BOB;
import static io.holdfast.lock.LockFixture.CAROL;
import static io.holdfast.lock.LockFixture.PRINTER;
import static io.holdfast.lock.LockFixture.SCANNER;
import static io.holdfast.lock.LockMode.X;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Owner;
import io.holdfast.core.TicketId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the wait chain, which leads from a ticket to a blocking owner that is not itself waiting. */
class WaitChainTest {

    private final LockFixture fixture = new LockFixture();

    private WaitChain chain(TicketId ticket) {
        return WaitChain.of(fixture.machine(), ticket);
    }

    @Test
    void chainCrossesSeveralLocksToTheRoot() {
        fixture.acquire(ALICE, PRINTER, X);
        fixture.acquire(BOB, SCANNER, X);
        fixture.queued(BOB, PRINTER, X);

        var chain = chain(fixture.queued(CAROL, SCANNER, X));

        assertThat(chain.state()).isEqualTo(LockTicketState.WAITING);
        assertThat(chain.links()).extracting(WaitEdge::owner).containsExactly(CAROL, BOB);
        assertThat(chain.links()).extracting(WaitEdge::blocker).containsExactly(BOB, ALICE);
        assertThat(chain.links())
                .extracting(link -> link.holder().sinceMillis())
                .containsExactly(0L, 0L);
        assertThat(chain.delayedUntilMillis()).isZero();
        assertThat(chain.isTruncated()).isFalse();
    }

    @Test
    void ticketThatIsNoLongerWaitingHasAnEmptyChain() {
        var token = fixture.granted(ALICE, PRINTER, X);
        var ticket = fixture.queued(BOB, PRINTER, X);
        fixture.release(ALICE, PRINTER, token);
        var rows = fixture.rows();

        var chain = chain(ticket);

        assertThat(chain).isEqualTo(new WaitChain(LockTicketState.GRANTED, List.of(), 0, false));
        assertThat(fixture.rows()).isEqualTo(rows);
        assertThat(chain(new TicketId(99))).isNull();
    }

    @Test
    void longChainIsTruncated() {
        var first = new Owner(ALICE.session(), "0");
        fixture.acquire(first, lock(0), X);
        TicketId last = null;
        for (int i = 1; i <= LockQueries.SHOWN_MAX; i++) {
            last = next(i);
        }
        assertThat(chain(last).links()).hasSize(LockQueries.SHOWN_MAX);
        assertThat(chain(last).isTruncated()).isFalse();

        var beyond = chain(next(LockQueries.SHOWN_MAX + 1));

        assertThat(beyond.links()).hasSize(LockQueries.SHOWN_MAX);
        assertThat(beyond.isTruncated()).isTrue();
    }

    /** Extends the chain with an owner that holds its own lock and waits for the previous owner's lock. */
    private TicketId next(int number) {
        var owner = new Owner(ALICE.session(), Integer.toString(number));
        fixture.acquire(owner, lock(number), X);
        return fixture.queued(owner, lock(number - 1), X);
    }

    private static LockName lock(int number) {
        return new LockName("lock-" + number);
    }
}
