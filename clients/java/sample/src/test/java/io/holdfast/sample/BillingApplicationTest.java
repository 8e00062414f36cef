package io.holdfast.sample;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.client.ServerCluster;
import io.holdfast.sample.Customers.Customer;
import io.holdfast.spring.HoldfastConnectionDetails;
import io.holdfast.spring.QueueListenerRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;

/** Runs two instances of the service against one node. */
@SpringBootTest(properties = {"logging.level.root=warn", "spring.main.banner-mode=off"})
@Import(BillingApplicationTest.Cluster.class)
@DirtiesContext
class BillingApplicationTest {

    /** Not annotated, so that the second instance's component scan does not find it. */
    static class Cluster {

        @Bean
        ServerCluster node() throws IOException {
            return new ServerCluster(1);
        }

        @Bean
        HoldfastConnectionDetails connection(ServerCluster node) {
            return () -> List.of(node.addresses());
        }
    }

    @Autowired
    private Billing billing;

    @Autowired
    private Customers customers;

    @Autowired
    private Ledger ledger;

    private static ConfigurableApplicationContext other;

    @BeforeAll
    static void startAnother(@Autowired ServerCluster node) {
        other = new SpringApplicationBuilder(BillingApplication.class)
                .run(
                        "--holdfast.client.nodes=" + node.addresses()[0],
                        "--logging.level.root=warn",
                        "--spring.main.banner-mode=off");
    }

    @AfterAll
    static void stopTheOther() {
        other.close();
    }

    @Test
    void sendsInvoicesOnceAndBooksEach() {
        billing.sendInvoices();
        other.getBean(Billing.class).sendInvoices();
        var entries = new HashMap<String, String>();
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            entries.putAll(ledger.entries());
            entries.putAll(other.getBean(Ledger.class).entries());
            return entries.size() >= 3;
        });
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
