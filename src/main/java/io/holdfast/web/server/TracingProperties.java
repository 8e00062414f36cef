package io.holdfast.web.server;

import jakarta.validation.constraints.DecimalMax;
import jakarta.validation.constraints.DecimalMin;
import jakarta.validation.constraints.Pattern;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.validation.annotation.Validated;

/**
 * The export of traces.
 *
 * @param endpoint the URL of a collector for OTLP over HTTP; without it, nothing is traced
 * @param sampling the fraction of requests without a traceparent header that are traced
 * @param headers headers for the collector, each as NAME=VALUE
 * @param sslBundle the SSL bundle with the collector's CA; by default the JVM's CAs are trusted
 */
@Validated
@ConfigurationProperties("holdfast.tracing")
record TracingProperties(
        @DefaultValue("")
        @Pattern(
                regexp = "|https?://([\\w.-]+|\\[[\\p{XDigit}:]+])(:\\d+)?(/[\\w./~-]*)?",
                message = "must be a URL such as http://localhost:4318")
        String endpoint,

        @DefaultValue("0.01") @DecimalMin("0") @DecimalMax("1")
        double sampling,

        @DefaultValue
        List<@Pattern(regexp = "[\\w-]+=[ -~]+", message = "must have the form NAME=VALUE") String> headers,

        @Nullable String sslBundle) {

    /** The endpoint, with the standard path if it has none. */
    String url() {
        var uri = URI.create(endpoint);
        return uri.getPath().length() > 1 ? endpoint : uri.resolve("/v1/traces").toString();
    }

    /** Leaves out the headers, which may be credentials. */
    @Override
    public String toString() {
        return "TracingProperties[endpoint=" + endpoint + ", sampling=" + sampling + "]";
    }
}
