package io.holdfast.web.server;

import io.holdfast.cluster.NodeDirectory;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.otel.bridge.OtelCurrentTraceContext;
import io.micrometer.tracing.otel.bridge.OtelPropagator;
import io.micrometer.tracing.otel.bridge.OtelTracer;
import io.micrometer.tracing.propagation.Propagator;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanLimits;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.X509TrustManager;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;

/**
 * Connects Micrometer Tracing to an OTLP collector. Spans are exported in the background, and dropped if the queue is
 * full, so a slow collector delays no request.
 */
final class OtlpExport {

    private static final String SERVICE = "holdfast";
    private static final Duration EXPORT_INTERVAL = Duration.ofSeconds(1);
    private static final int FLUSH_SECONDS = 2;
    private static final int ATTRIBUTE_LENGTH_MAX = 256;

    private final SdkTracerProvider provider;
    private final Tracer tracer;
    private final Propagator propagator;

    OtlpExport(TracingProperties properties, Environment environment, SslBundles bundles) {
        provider = SdkTracerProvider.builder()
                .setResource(Resource.getDefault().toBuilder()
                        .put("service.name", SERVICE)
                        .put("service.namespace", environment.getProperty("holdfast.cluster.name", SERVICE))
                        .put(
                                "service.instance.id",
                                environment.getProperty("holdfast.node.id", NodeDirectory.DEFAULT_NODE))
                        .build())
                .setSampler(Sampler.parentBased(Sampler.traceIdRatioBased(properties.sampling())))
                .setSpanLimits(SpanLimits.builder()
                        .setMaxAttributeValueLength(ATTRIBUTE_LENGTH_MAX)
                        .build())
                .addSpanProcessor(BatchSpanProcessor.builder(exporter(properties, bundles))
                        .setScheduleDelay(EXPORT_INTERVAL)
                        .build())
                .build();
        var delegate = provider.get(SERVICE);
        tracer = new OtelTracer(delegate, new OtelCurrentTraceContext(), _ -> {});
        propagator = new OtelPropagator(ContextPropagators.create(W3CTraceContextPropagator.getInstance()), delegate);
    }

    private static OtlpHttpSpanExporter exporter(TracingProperties properties, SslBundles bundles) {
        var exporter = OtlpHttpSpanExporter.builder().setEndpoint(properties.url());
        for (var header : properties.headers()) {
            var parts = header.split("=", 2);
            exporter.addHeader(parts[0], parts[1]);
        }
        if (properties.sslBundle() != null) {
            var bundle = bundles.getBundle(properties.sslBundle());
            exporter.setSslContext(bundle.createSslContext(), (X509TrustManager)
                    bundle.getManagers().getTrustManagers()[0]);
        }
        return exporter.build();
    }

    Tracer tracer() {
        return tracer;
    }

    Propagator propagator() {
        return propagator;
    }

    /** Exports the remaining spans. */
    void shutdown() {
        provider.shutdown().join(FLUSH_SECONDS, TimeUnit.SECONDS);
    }
}
