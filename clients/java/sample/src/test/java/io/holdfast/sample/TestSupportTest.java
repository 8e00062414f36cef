package io.holdfast.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.CurrentLock;
import io.holdfast.spring.HoldfastTemplate;
import io.holdfast.spring.QueueListener;
import io.holdfast.spring.QueueSchedule;
import io.holdfast.spring.WithLock;
import io.holdfast.test.AutoConfigureHoldfast;
import io.holdfast.test.HoldfastTester;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.cache.test.autoconfigure.AutoConfigureCache;
import org.springframework.boot.test.autoconfigure.json.JsonTest;
import org.springframework.cache.CacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/** Tests the test support in a slice, which lacks the listener that application.yaml configures. */
@JsonTest(properties = {"logging.level.root=warn", "spring.main.banner-mode=off", "holdfast.client.session.ttl=1m"})
@AutoConfigureCache // sets spring.cache.type=none
@AutoConfigureHoldfast
@Import({TestSupportTest.Stock.class, TestSupportTest.Reports.class})
class TestSupportTest {

    static class Stock {
        @WithLock("'stock'")
        long token() {
            return CurrentLock.token();
        }
    }

    static class Reports {

        final List<Object> times = new CopyOnWriteArrayList<>();

        @QueueListener("reports")
        @QueueSchedule(name = "nightly", cron = "0 30 2 29 2 *")
        void report(@Header("scheduled-at") ZonedDateTime time) {
            times.add(time);
        }
    }

    @ContextConfiguration(classes = Stock.class)
    @AutoConfigureHoldfast
    static class Isolated {

        @TestPropertySource(properties = "another=context")
        @SuppressWarnings("ClassCanBeStatic") // like a nested test
        class Inner {}
    }

    @ContextConfiguration(classes = Stock.class)
    @AutoConfigureHoldfast(shareContext = true)
    static class Sharing {}

    private static ConfigurableApplicationContext run(Class<?> test) throws Exception {
        var manager = new TestContextManager(test);
        manager.beforeTestClass();
        var context = (ConfigurableApplicationContext) manager.getTestContext().getApplicationContext();
        manager.afterTestClass();
        return context;
    }

    @Test
    void unsharedContextsAreClosedAfterTheirOutermostClass() throws Exception {
        var inner = run(Isolated.Inner.class);
        assertThat(inner.isActive()).isTrue();

        var outer = run(Isolated.class);

        assertThat(List.of(inner, outer)).doesNotHaveDuplicates().noneMatch(ConfigurableApplicationContext::isActive);
        assertThat(run(Sharing.class).isActive()).isTrue();
    }

    @Test
    void sliceHasLocksAndTheTemplate(@Autowired Stock stock, @Autowired HoldfastTemplate holdfast) {
        assertThat(stock.token()).isPositive();
        assertThat(holdfast.send("invoices", new Invoice(1, 100))).isNotEmpty();
    }

    @Test
    void sliceHasCaches(@Autowired CacheManager manager) {
        var cache = manager.getCache("prices");
        cache.put("tea", 3);
        assertThat(cache.get("tea", Integer.class)).isEqualTo(3);
    }

    @Test
    void scheduledJobRunsOnRequest(
            @Autowired Holdfast client, @Autowired HoldfastTester tester, @Autowired Reports reports) {
        client.queue(tester.queuePrefix() + "reports").runSchedule("nightly");
        tester.awaitDrained("reports");

        assertThat(reports.times).hasSize(1);
    }
}
