package io.holdfast.web.routing;

import jakarta.validation.Valid;
import jakarta.validation.constraints.Min;
import java.time.Duration;
import org.hibernate.validator.constraints.time.DurationMax;
import org.hibernate.validator.constraints.time.DurationMin;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;
import org.springframework.validation.annotation.Validated;

/**
 * Settings of the HTTP server: routing to the leader, timeouts and limits.
 *
 * @param routing whether a mutation that reaches a follower is redirected or forwarded to the leader
 * @param leaderWait how long a mutation waits for a leader to be elected; most elections end within it
 * @param requestTimeout how long a mutation may wait to be committed
 * @param farewell how long a stopping node still answers, closing each connection after the answer (connection draining)
 */
@Validated
@ConfigurationProperties("holdfast")
public record EdgeProperties(
        @DefaultValue("redirect") Mode routing,

        @DefaultValue("2s")
        @DurationMin(millis = 0, message = "must be a duration such as 2s; 0s does not wait at all")
        @DurationMax(seconds = 60, message = "must be at most 60s")
        Duration leaderWait,

        @DefaultValue("10s") @DurationMin(seconds = 1, message = "must be a duration of at least 1s, such as 10s")
        Duration requestTimeout,

        @DefaultValue("500ms")
        @DurationMin(millis = 0, message = "must be a duration such as 500ms; 0s does not wait at all")
        @DurationMax(seconds = 10, message = "must be at most 10s")
        Duration farewell,

        @DefaultValue @Valid Http http,
        @DefaultValue @Valid Forward forward) {

    /** How a follower answers a mutation. */
    public enum Mode {
        REDIRECT,
        FORWARD
    }

    /**
     * Limits of requests.
     *
     * @param bodyMax the largest body of a JSON request
     * @param requestsMax how many requests may be in flight, waits and streams included; more are rejected with 429. With 0,
     *     only their memory limits them
     */
    public record Http(
            @DefaultValue("64KB") DataSize bodyMax,

            @DefaultValue("0") @Min(value = 0, message = "must be at least 1, or 0 for as many as the heap allows")
            int requestsMax) {

        public Http {
            if (bodyMax.toBytes() < 1_024 || bodyMax.toBytes() > 4 * 1_024 * 1_024) {
                throw new IllegalArgumentException(
                        "holdfast.http.body-max must be between 1KB and 4MB, such as 64KB, not " + bodyMax);
            }
        }
    }

    /**
     * Limits of forwarding.
     *
     * @param connectTimeout how long to wait for a connection to the leader
     * @param concurrentMax how many forwarded requests may be in flight; more are rejected with 429
     * @param breakerWait how long the circuit breaker of a failing peer stays open
     */
    record Forward(
            @DefaultValue("1s") @DurationMin(millis = 10, message = "must be a duration of at least 10ms, such as 1s")
            Duration connectTimeout,

            @DefaultValue("2048") @Min(value = 1, message = "must be at least 1")
            int concurrentMax,

            @DefaultValue("1s") @DurationMin(millis = 10, message = "must be a duration of at least 10ms, such as 1s")
            Duration breakerWait) {}
}
