package io.holdfast.boot3;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.ServerCluster;
import io.holdfast.spring.CurrentLock;
import io.holdfast.spring.HoldfastCacheManager;
import io.holdfast.spring.HoldfastTemplate;
import io.holdfast.spring.QueueListener;
import io.holdfast.spring.WithLock;
import io.holdfast.web.SharedNode;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.validation.Valid;
import jakarta.validation.constraints.NotBlank;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.actuate.health.HealthEndpoint;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** Uses each integration once in a Spring Boot 3.5 application that is connected to a real node. */
@Timeout(120)
class SpringBoot3Test {

    record Order(@NotBlank String customerName) {}

    @EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
    @EnableCaching
    @EnableSchedulerLock(defaultLockAtMostFor = "10m")
    static class Application {

        @Bean
        PseudoTransactionManager transactionManager() {
            return new PseudoTransactionManager();
        }

        @Bean
        Shop shop() {
            return new Shop();
        }
    }

    static class Shop {

        @QueueListener("orders")
        public void receive(Order order, ReceivedMessage message) {
            RECEIVED.add(List.of(order, message.body().text()));
        }

        @QueueListener("requests")
        @SendTo("replies")
        @WithLock("'tenants/' + #p1")
        @Transactional
        public String reply(@Valid Message<Order> order, @Header("tenant") int tenant) {
            return order.getPayload().customerName() + " under "
                    + CurrentLock.get().name();
        }

        @Cacheable("pages")
        public Page<Order> find(Pageable page) {
            return new PageImpl<>(List.of(new Order(UUID.randomUUID().toString())), page, 50);
        }

        @SchedulerLock(name = "report", lockAtLeastFor = "5m")
        public void report(AtomicInteger runs) {
            runs.incrementAndGet();
        }
    }

    private static final BlockingQueue<List<Object>> RECEIVED = new LinkedBlockingQueue<>();

    private static ServerCluster server;
    private static ConfigurableApplicationContext context;

    @BeforeAll
    static void start() throws IOException {
        assertThat(SpringBootVersion.getVersion()).startsWith("3.5.");
        server = SharedNode.get();
        context = SpringApplication.run(
                Application.class,
                "--holdfast.client.nodes=" + server.addresses()[0],
                "--holdfast.client.cache.enabled=true",
                "--holdfast.client.queues[0].name=orders",
                "--holdfast.client.queues[1].name=requests",
                "--holdfast.client.queues[2].name=replies",
                "--spring.jackson.property-naming-strategy=SNAKE_CASE",
                "--spring.main.web-application-type=none",
                "--spring.main.banner-mode=off",
                "--logging.level.root=warn");
    }

    @AfterAll
    static void stop() {
        if (context != null) {
            context.close();
        }
    }

    @Test
    void templateAndListenerUseTheJackson2Mapper() throws InterruptedException {
        context.getBean(HoldfastTemplate.class).sendAll("orders", List.of(new Order("Ann")));
        assertThat(RECEIVED.take()).containsExactly(new Order("Ann"), "{\"customer_name\":\"Ann\"}");
        assertThat(context.getBean(MeterRegistry.class)
                        .get("holdfast.queue.send")
                        .tag("queue", "orders")
                        .timer()
                        .count())
                .isOne();
    }

    @Test
    void lockedListenerRepliesToValidMessagesOfACommittedTransaction() throws InterruptedException {
        var template = context.getBean(HoldfastTemplate.class);
        var requests = Stream.of("", "Ann")
                .map(name -> template.message(new Order(name)).group("g").attribute("tenant", "7"))
                .toList();
        context.getBean(TransactionTemplate.class)
                .executeWithoutResult(status -> template.sendAllAfterCommit("requests", requests));
        assertThat(context.getBean(Holdfast.class).queue("replies").receive(10, Duration.ofMinutes(1)))
                .extracting(reply -> reply.body().text())
                .containsExactly("Ann under tenants/7");
    }

    @Test
    void cachedMethodUsesTheCluster() {
        assertThat(context.getBean(CacheManager.class)).isInstanceOf(HoldfastCacheManager.class);
        var shop = context.getBean(Shop.class);
        var loaded = shop.find(PageRequest.of(2, 1));
        assertThat(shop.find(PageRequest.of(2, 1))).isEqualTo(loaded).isNotSameAs(loaded);
    }

    @Test
    void lockedJobRunsOnce() {
        var runs = new AtomicInteger();
        context.getBean(Shop.class).report(runs);
        context.getBean(Shop.class).report(runs);
        assertThat(runs).hasValue(1);
    }

    @Test
    void registryLockExcludesOtherClientsAndIsMetered() throws InterruptedException {
        var registry = context.getBean(RenewableLockRegistry.class);
        var held = context.getBean(MeterRegistry.class)
                .get("holdfast.client.locks.held")
                .gauge();
        try (var other = server.client().build()) {
            registry.executeLocked("import", () -> {
                registry.renewLock("import");
                assertThat(other.locks().lock("import").tryLock()).isFalse();
                assertThat(held.value()).isOne();
            });
            assertThat(other.locks().lock("import").tryLock()).isTrue();
        }
    }

    @Test
    void healthEndpointReportsTheCluster() {
        var endpoint = context.getBean(HealthEndpoint.class);
        assertThat(endpoint.healthForPath("holdfast").getStatus()).isEqualTo(Status.UP);
    }
}
