package io.holdfast.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.HoldfastTemplate;
import io.holdfast.spring.UnprocessableMessageException;
import io.holdfast.test.AutoConfigureHoldfast;
import io.holdfast.test.HoldfastTester;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;

/** Tests failures during booking. The properties stand for production settings that tests cannot use. */
@SpringBootTest({
    "logging.level.root=warn",
    "spring.main.banner-mode=off",
    "holdfast.client.session.ttl=1m",
    "holdfast.client.key-file=missing-key",
    "holdfast.client.ssl-bundle=missing-bundle",
    "holdfast.client.queue-prefix=billing."
})
@AutoConfigureHoldfast
class BookingTest {

    @Autowired
    private HoldfastTemplate holdfast;

    @Autowired
    private HoldfastTester tester;

    @MockitoSpyBean
    private Ledger ledger;

    @Test
    void invoiceIsRedeliveredAfterALostLockAndBookedOnce() {
        doAnswer(call -> {
                    tester.loseLock("accounts/1");
                    return call.callRealMethod();
                })
                .doCallRealMethod()
                .when(ledger)
                .book(any(), any(), anyLong(), anyLong());

        var id = holdfast.send("invoices", new Invoice(1, 100));
        tester.awaitDrained("invoices");

        verify(ledger, times(2)).book(eq(id), any(), anyLong(), anyLong());
        assertThat(ledger.entries().values()).containsOnlyOnce("Ann owes 100 cents");
    }

    @Test
    void rejectedInvoiceBecomesADeadLetter() {
        doThrow(new UnprocessableMessageException("the account is closed"))
                .when(ledger)
                .book(any(), any(), anyLong(), anyLong());

        holdfast.send("invoices", new Invoice(2, 200));
        tester.awaitDrained("invoices");

        assertThat(tester.deadLetters("invoices")).isOne();
    }

    @Test
    void invoiceWaitsWhileItsAccountIsLocked() {
        var id = holdfast.withLock("accounts/3", Duration.ofMinutes(1), token -> {
            var sent = holdfast.send("invoices", new Invoice(3, 300));
            assertThatThrownBy(() -> tester.awaitDrained(Duration.ofMillis(200), "invoices"))
                    .hasMessageContainingAll("not drained within 200 ms", ".billing.invoices has");
            return sent;
        });
        tester.awaitDrained("invoices");

        assertThat(ledger.entries()).containsEntry(id, "Cem owes 300 cents");
    }

    @Test
    void lossIsKnownWhenLoseLockReturns(@Autowired Holdfast client) {
        var lock = client.locks().lock(tester.namePrefix() + "annual report");
        lock.lock();

        assertThatThrownBy(() -> tester.loseLock("another")).hasMessageContaining("no Holdfast bean holds the lock");
        tester.loseLock("annual report");

        assertThat(lock.isHeld()).isFalse();
    }

    @Test
    void misspelledQueueDoesNotCountAsDrained() {
        assertThatThrownBy(() -> tester.awaitDrained("invoice")).hasMessageContaining("404");
    }
}
