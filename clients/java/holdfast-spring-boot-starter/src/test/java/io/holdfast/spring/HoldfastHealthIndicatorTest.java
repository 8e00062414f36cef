package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.client.FakeNode;
import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

class HoldfastHealthIndicatorTest {

    private FakeNode node;
    private ApplicationContextRunner application;

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode();
        application = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(HoldfastAutoConfiguration.class, HoldfastHealthAutoConfiguration.class))
                .withPropertyValues("holdfast.client.nodes=" + node.address());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static HealthIndicator indicator(ApplicationContext context) {
        return context.getBean("holdfastHealthContributor", HealthIndicator.class);
    }

    /** Repeats the check until the node responds within the short limit of a status request. */
    private static Health reportedHealth(ApplicationContext context) {
        return await().atMost(Duration.ofMinutes(1))
                .until(
                        () -> indicator(context).health(),
                        health -> health.getDetails().containsKey("node"));
    }

    @Test
    void healthIsUpOnlyWhileTheClusterHasALeader() {
        application.run(context -> {
            var health = reportedHealth(context);
            assertThat(health.getStatus()).isEqualTo(Status.UP);
            assertThat(health.getDetails()).isEqualTo(Map.of("node", "n2", "leader", "n1"));
            node.on("/cluster", call -> Answer.json(200, Map.of("node", "n2")));
            assertThat(reportedHealth(context).getStatus()).isEqualTo(Status.DOWN);
        });
    }

    @Test
    void healthIsDownIfNoNodeResponds() {
        application.run(context -> {
            node.close();
            var health = indicator(context).health();
            assertThat(health.getStatus()).isEqualTo(Status.DOWN);
            assertThat(health.getDetails().get("error").toString()).contains("ClusterUnavailableException");
        });
    }

    @Test
    void eachClientHasAnIndicator() {
        application
                .withBean("first", Holdfast.class, () -> Holdfast.connect(node.address()))
                .withBean("second", Holdfast.class, () -> Holdfast.connect(node.address()))
                .run(context -> assertThat(context.getBean(CompositeHealthContributor.class)
                                .getContributor("second"))
                        .isNotNull());
    }

    @Test
    void indicatorBacksOffIfDisabledUnsupportedOrReplaced() {
        application
                .withPropertyValues("management.health.holdfast.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(HealthContributor.class));
        application
                .withClassLoader(new FilteredClassLoader(HealthContributor.class))
                .run(context ->
                        assertThat(context).hasSingleBean(Holdfast.class).doesNotHaveBean("holdfastHealthContributor"));
        application
                .withBean("holdfastHealthIndicator", HealthIndicator.class, () -> () -> null)
                .run(context -> assertThat(context).hasSingleBean(HealthContributor.class));
    }

    record Task(Runnable action) {}

    static class Tasks {

        @QueueListener("tasks")
        void run(Task task) {}
    }

    @Test
    void listenerIsReportedWhileItRetriesAndIsDownOnceAnErrorHasStoppedIt() {
        node.on("/receive", call -> Answer.problem(404, "queue-unknown"));
        application
                .withConfiguration(AutoConfigurations.of(HoldfastQueueAutoConfiguration.class))
                .withBean(Tasks.class)
                .run(context -> {
                    Waits.eventually(() -> reportedHealth(context).getDetails().containsKey("listener.tasks"));
                    assertThat(reportedHealth(context).getStatus()).isEqualTo(Status.UP);

                    var message = Map.of("receipt", "r", "bodyEncoding", "text", "body", "{\"action\": {}}");
                    node.on("/receive", call -> Answer.json(200, Map.of("messages", List.of(message))));
                    var listeners = context.getBean(QueueListenerRegistry.class);
                    Waits.eventually(() -> !listeners.isRunning("tasks"));
                    assertThat(reportedHealth(context).getStatus()).isEqualTo(Status.DOWN);

                    node.on("/receive", call -> Answer.problem(404, "queue-unknown"));
                    listeners.start("tasks");
                    assertThat(reportedHealth(context).getStatus()).isEqualTo(Status.UP);
                });
    }
}
