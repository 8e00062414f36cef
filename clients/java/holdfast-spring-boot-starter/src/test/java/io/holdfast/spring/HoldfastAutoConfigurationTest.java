package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.FakeNode;
import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.Holdfast;
import io.holdfast.client.HoldfastException;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Tests how properties configure the client. */
class HoldfastAutoConfigurationTest {

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class, HoldfastAutoConfiguration.class));

    private FakeNode node;

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static void assertConnects(ApplicationContext context) {
        assertThat(context.getBean(Holdfast.class).status().hasLeader()).isTrue();
    }

    private String nodes() {
        return "holdfast.client.nodes=" + node.address();
    }

    @Test
    void clientConnectsLazilyAndClosesWithTheContext() {
        application
                .withPropertyValues(nodes(), "spring.application.name=billing", "holdfast.client.key=hf_1_x")
                .run(context -> {
                    assertThat(node.calls("POST /api/v1/sessions")).isEmpty();
                    context.getBean(Holdfast.class).locks().lock("demo").lock();
                });
        var session = node.calls("POST /api/v1/sessions").get(0);
        assertThat(session.text()).contains("\"name\":\"billing\"", "\"ttl\":\"15000ms\"", "\"lockDelay\":\"0ms\"");
        assertThat(session.header("Authorization")).isEqualTo("Bearer hf_1_x");
        assertThat(node.distinctKeys("DELETE /api/v1/sessions/s1")).isOne();
    }

    @Test
    void sessionUsesTheConfiguredProperties() {
        application
                .withPropertyValues(
                        nodes(),
                        "spring.application.name=billing",
                        "holdfast.client.session.name=nightly",
                        "holdfast.client.session.ttl=1m",
                        "holdfast.client.session.lock-delay=5s")
                .run(context ->
                        context.getBean(Holdfast.class).locks().lock("demo").lock());
        assertThat(node.calls("POST /api/v1/sessions").get(0).text())
                .contains("\"name\":\"nightly\"", "\"ttl\":\"60000ms\"", "\"lockDelay\":\"5000ms\"");
    }

    @Test
    void clientSkipsAnUnreachableNode() throws IOException {
        try (var gone = new FakeNode()) {
            gone.close();
            application
                    .withPropertyValues(nodes() + ", " + gone.address())
                    .run(HoldfastAutoConfigurationTest::assertConnects);
            application
                    .withPropertyValues("holdfast.client.nodes[0]=" + gone.address())
                    .withPropertyValues("holdfast.client.nodes[1]=" + node.address())
                    .run(HoldfastAutoConfigurationTest::assertConnects);
        }
    }

    @Test
    void missingOrInvalidNodesFailStartupWithThePropertyName() {
        application.run(context -> assertThat(context.getStartupFailure())
                .rootCause()
                .isInstanceOf(InvalidConfigurationPropertyValueException.class)
                .hasMessageContaining("holdfast.client.nodes")
                .hasMessageContaining("list the nodes of the cluster"));
        application
                .withPropertyValues("holdfast.client.nodes=127.0.0.1:8081")
                .run(context -> assertThat(context.getStartupFailure())
                        .hasStackTraceContaining("holdfast.client.nodes")
                        .hasStackTraceContaining("http://HOST:PORT"));
    }

    @Test
    void invalidDurationsFailStartupWithThePropertyName() {
        for (var name : List.of(
                "session.ttl", "session.lock-delay", "request-limit", "cache-request-limit", "shutdown-timeout")) {
            var property = "holdfast.client." + name;
            Applications.assertStartupFails(application.withPropertyValues(nodes(), property + "=-1s"), property);
        }
    }

    @Test
    void metersCountLocksAndSessions() {
        application.withPropertyValues(nodes()).run(context -> {
            var registry = new SimpleMeterRegistry();
            context.getBean(MeterBinder.class).bindTo(registry);
            var locks = context.getBean(Holdfast.class).locks();
            List.of("a", "b", "c", "d").forEach(name -> locks.lock(name).lock());
            locks.lock("a").unlock();
            node.on("/acquire", Answer.problem(409, "lock-held"));
            assertThat(locks.lock("e").tryLock()).isFalse();
            assertThat(registry.getMeters())
                    .extracting(meter -> meter.getId().getName().replace("holdfast.client.", "") + "="
                            + (int) meter.measure().iterator().next().getValue())
                    .containsExactlyInAnyOrder(
                            "locks.held=3",
                            "locks.acquired=4",
                            "locks.failed=1",
                            "locks.lost=0",
                            "locks.wait=5",
                            "locks.hold=1",
                            "sessions.active=1",
                            "sessions.opened=1",
                            "sessions.lost=0");
        });
    }

    @Test
    void userDefinedClientTakesPrecedence() {
        application
                .withBean("own", Holdfast.class, () -> Holdfast.connect(node.address()))
                .run(context ->
                        assertThat(context).hasSingleBean(Holdfast.class).hasBean("own"));
    }

    @Test
    void prefersConnectionDetailsToProperties() {
        application
                .withPropertyValues("holdfast.client.nodes=http://127.0.0.1:1", "holdfast.client.key=hf_1_x")
                .withBean(HoldfastConnectionDetails.class, () -> () -> List.of(node.address()))
                .run(HoldfastAutoConfigurationTest::assertConnects);
        assertThat(node.calls("/cluster").get(0).header("Authorization")).isEmpty();
    }

    @Test
    void clientUsesTheCurrentTrustStoreOfTheSslBundle(@TempDir Path directory) throws Exception {
        var current = new TestCertificate(directory.resolve("current.p12"));
        var outdated = new TestCertificate(directory.resolve("outdated.p12"));
        try (var secured = new FakeNode(current.bundle().createSslContext())) {
            var connected = application.withPropertyValues("holdfast.client.nodes=" + secured.address());
            connected.withPropertyValues(current.trustProperties()).run(HoldfastAutoConfigurationTest::assertConnects);
            connected.withPropertyValues(outdated.trustProperties()).run(context -> {
                assertThatThrownBy(() -> assertConnects(context)).isInstanceOf(HoldfastException.class);
                context.getBean(SslBundleRegistry.class).updateBundle("cluster", current.bundle());
                assertThat(context.getBean(Holdfast.class).locks().lock("demo").tryLock())
                        .isTrue();
            });
        }
    }

    @Test
    void unusableKeyFileFailsStartup(@TempDir Path directory) {
        var missing = application.withPropertyValues(nodes(), "holdfast.client.key-file=" + directory.resolve("key"));
        Applications.assertStartupFails(missing, "holdfast.client.key-file");
        Applications.assertStartupFails(missing.withPropertyValues("holdfast.client.key=hf_1_x"), "not both");
    }
}
