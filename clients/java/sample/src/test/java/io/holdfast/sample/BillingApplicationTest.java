package io.holdfast.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.sample.Customers.Customer;
import io.holdfast.spring.QueueListenerRegistry;
import io.holdfast.test.AutoConfigureHoldfast;
import io.holdfast.test.HoldfastTester;
import java.util.HashMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs two instances of the service against one node. */
@SpringBootTest(properties = {"logging.level.root=warn", "spring.main.banner-mode=off"})
@AutoConfigureHoldfast
class BillingApplicationTest {

    @Autowired
    private Billing billing;

    @Autowired
    private Customers customers;

    @Autowired
    private Ledger ledger;

    private static ConfigurableApplicationContext other;

    @BeforeAll
    static void startAnother(@Autowired HoldfastTester tester) {
        other = new SpringApplicationBuilder(BillingApplication.class)
                .run(
                        "--holdfast.client.nodes=" + tester.url(),
                        "--holdfast.client.name-prefix=" + tester.namePrefix(),
                        "--holdfast.client.queue-prefix=" + tester.queuePrefix(),
                        "--logging.level.root=warn",
                        "--spring.main.banner-mode=off");
    }

    @AfterAll
    static void stopTheOther() {
        other.close();
    }

    @Test
    void sendsInvoicesOnceAndBooksEach(@Autowired HoldfastTester tester) {
        billing.sendInvoices();
        other.getBean(Billing.class).sendInvoices();
        tester.awaitDrained("invoices");

        var entries = new HashMap<>(ledger.entries());
        entries.putAll(other.getBean(Ledger.class).entries());
        assertThat(entries.values())
                .containsExactlyInAnyOrder("Ann owes 4900 cents", "Bob owes 4900 cents", "Cem owes 4900 cents");
    }

    @Test
    void maintenanceWindowPausesBooking(
            @Autowired MaintenanceWindow window, @Autowired QueueListenerRegistry listeners) {
        window.begin();
        assertThat(listeners.isRunning("invoices")).isFalse();
        window.end();
        assertThat(listeners.isRunning("invoices")).isTrue();
    }

    /** Each instance has its own database, so the name shows which instance loaded the customer. */
    @Test
    void instancesShareCachedCustomers() {
        var elsewhere = other.getBean(Customers.class);
        elsewhere.rename(7, "Eve");
        customers.rename(7, "Dan");
        var found = IntStream.range(0, 20)
                .mapToObj(call -> CompletableFuture.supplyAsync(() -> (call % 2 == 0 ? customers : elsewhere).find(7)))
                .toList();
        assertThat(found)
                .extracting(CompletableFuture::join)
                .containsOnly(found.get(0).join());
        elsewhere.rename(7, "Flo");
        assertThat(elsewhere.find(7)).isEqualTo(new Customer(7, "Flo"));
        assertThat(customers.find(7)).isEqualTo(new Customer(7, "Flo"));
    }
}
