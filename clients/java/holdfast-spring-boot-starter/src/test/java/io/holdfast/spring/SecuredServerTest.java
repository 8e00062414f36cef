package io.holdfast.spring;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.FakeNode;
import io.holdfast.client.Holdfast;
import io.holdfast.client.LockOptions;
import io.holdfast.client.NotAllowedException;
import io.holdfast.client.ServerCluster;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.handler.PropagatingReceiverTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingSenderTracingObservationHandler;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelPropagator;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/**
 * Tests the adapters against a real node with tracing, company login, TLS and local copies. The lock tests use short
 * leases, so they run last and one at a time.
 */
@Isolated("other tests would delay those with short leases")
class SecuredServerTest extends ServerFixture {

    @AutoClose
    private FakeNode collector;

    private TestCertificate certificate;

    @Override
    TestNode startNode(Path directory) throws Exception {
        collector = new FakeNode();
        collector.on("/v1/traces", call -> new FakeNode.Answer(200, Map.of(), new byte[0], 0));
        certificate = new TestCertificate(directory.resolve("node.p12"));
        var publicKey = Files.writeString(directory.resolve("issuer.pem"), certificate.publicKeyPem());
        var token = Files.writeString(directory.resolve("token"), certificate.token("writer"));
        var arguments = List.of(
                "--holdfast.security.authentication=required",
                "--holdfast.security.cluster-secret=" + UUID.randomUUID(),
                "--spring.security.oauth2.resourceserver.jwt.public-key-location=file:" + publicKey,
                "--spring.security.oauth2.resourceserver.jwt.audiences=holdfast",
                "--spring.ssl.bundle.jks.node.keystore.location=file:" + certificate.store,
                "--spring.ssl.bundle.jks.node.keystore.password=" + TestCertificate.PASSWORD,
                "--server.ssl.bundle=node",
                "--holdfast.tracing.endpoint=" + collector.address(),
                "--holdfast.tracing.sampling=1");
        var cluster =
                new ServerCluster(1, certificate.bundle().createSslContext(), certificate.token("operator"), arguments);
        return new TestNode(cluster) {
            @Override
            ApplicationContextRunner application() {
                return super.application()
                        .withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class))
                        .withBean(ObservationRegistry.class, SecuredServerTest::tracing)
                        .withPropertyValues(certificate.trustProperties())
                        .withPropertyValues("holdfast.client.key-file=" + token);
            }
        };
    }

    private static ObservationRegistry tracing() {
        // Without a processor, OpenTelemetry 1.68 creates no spans.
        var processor = SimpleSpanProcessor.create(SpanExporter.composite());
        var spans =
                SdkTracerProvider.builder().addSpanProcessor(processor).build().get("test");
        var tracer = new OtelTracer(spans, new OtelCurrentTraceContext(), event -> {});
        var propagator = new OtelPropagator(ContextPropagators.create(W3CTraceContextPropagator.getInstance()), spans);
        var registry = ObservationRegistry.create();
        registry.observationConfig()
                .observationHandler(new PropagatingSenderTracingObservationHandler<>(tracer, propagator))
                .observationHandler(new PropagatingReceiverTracingObservationHandler<>(tracer, propagator));
        return registry;
    }

    @Nested
    @Execution(ExecutionMode.CONCURRENT)
    class Queues extends QueueContract {

        @Override
        TestNode node() {
            return node;
        }
    }

    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class Listeners extends ListenerContract {

        @Override
        TestNode node() {
            return node;
        }
    }

    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class Caches extends CacheContract {

        @Override
        CacheOptions options() {
            return CacheOptions.defaults().localCopies(true);
        }

        @Override
        List<Holdfast> processes() {
            return List.of(holdfast, other);
        }
    }

    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class CacheTransactions extends CacheTransactionContract {

        @Override
        CacheOptions options() {
            return CacheOptions.defaults().localCopies(true);
        }

        @Override
        Holdfast holdfast() {
            return holdfast;
        }
    }

    @Nested
    @Tag("prove")
    @Execution(ExecutionMode.SAME_THREAD)
    class CachedMethods extends CachedMethodsContract {

        @Override
        CacheOptions options() {
            return CacheOptions.defaults().localCopies(true);
        }

        @Override
        Holdfast holdfast() {
            return holdfast;
        }
    }

    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class Schedules extends ScheduleContract {

        @Override
        TestNode node() {
            return node;
        }
    }

    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class Topics extends TopicListenerContract {

        @Override
        TestNode node() {
            return node;
        }
    }

    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class LockedMethods extends LockedMethodsContract {

        @Override
        TestNode node() {
            return node;
        }
    }

    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    class Prefetch extends PrefetchContract {

        @Override
        TestNode node() {
            return node;
        }
    }

    /** The tests that ShedLock publishes for its providers. */
    @Nested
    @Order(Integer.MAX_VALUE)
    @Execution(ExecutionMode.SAME_THREAD)
    class ShedLockContract extends AbstractExtensibleLockProviderIntegrationTest {

        @Override
        protected ExtensibleLockProvider getLockProvider() {
            return new HoldfastLockProvider(holdfast);
        }

        @Override
        protected void assertLocked(String lock) {
            assertThat(isFree(lock)).isFalse();
        }

        @Override
        protected void assertUnlocked(String lock) {
            assertThat(isFree(lock)).isTrue();
        }

        @Test
        @Tag("prove")
        @Override
        public void fuzzTestShouldPass() throws ExecutionException, InterruptedException {
            super.fuzzTestShouldPass();
        }

        @Test
        void jobExcludesOthersAfterItsSessionHasEnded() {
            var job = new LockConfiguration(Instant.now(), "long-job", Duration.ofHours(5), Duration.ZERO);
            getLockProvider().lock(job).orElseThrow().unlock();
            try (var crashing = server.client().build()) {
                assertThat(new HoldfastLockProvider(crashing).lock(job)).isPresent();
            }
            eventually(() -> isFree("long-job"));
            assertThat(getLockProvider().lock(job)).isEmpty();
        }

        private boolean isFree(String lock) {
            try {
                var hold = other.locks().tryAcquire(Set.of(lock), LockOptions.atOnce());
                hold.ifPresent(found -> found.close());
                return hold.isPresent();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** The scenarios of Spring Integration's lock registry tests. */
    @Nested
    @Execution(ExecutionMode.SAME_THREAD)
    @Order(Integer.MAX_VALUE)
    class LockRegistries extends LockRegistryContract {

        @Override
        ServerCluster server() {
            return server;
        }

        @Override
        List<Holdfast> processes() {
            return List.of(holdfast, other);
        }
    }

    @Test
    void messageResentInAnotherTraceIsADuplicate() {
        node.application()
                .withPropertyValues("holdfast.client.queues[0].name=traced")
                .run(context -> {
                    var template = context.getBean(HoldfastTemplate.class);
                    var message = template.message("order").deduplicationId("1");
                    assertThat(template.send("traced", message)).isEqualTo(template.send("traced", message));
                    assertThat(context.getBean(Holdfast.class).queue("traced").receive(10, Duration.ofMinutes(1)))
                            .singleElement()
                            .satisfies(received ->
                                    assertThat(received.attributes()).containsKey("traceparent"));
                });
        eventually(() -> !collector.calls("/v1/traces").isEmpty());
    }

    @Test
    void replacedKeyFileTakesEffectWithoutARestart(@TempDir Path directory) throws IOException {
        var file = Files.writeString(directory.resolve("token"), "outdated");
        node.application()
                .withPropertyValues("holdfast.client.key-file=" + file)
                .run(context -> {
                    var lock = context.getBean(HoldfastTemplate.class).lock("rotation");
                    assertThatThrownBy(lock::tryLock).isInstanceOf(NotAllowedException.class);
                    Files.writeString(file, certificate.token("writer"));
                    assertThat(lock.tryLock()).isTrue();
                });
    }
}
