package io.holdfast.security;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * How long a node uses the signing keys of token issuers.
 *
 * @param refreshInterval how often the keys are fetched
 * @param outageTolerance how much longer they remain in use if the issuer cannot be reached
 */
@ConfigurationProperties("holdfast.security.signing-keys")
record SigningKeyProperties(
        @DefaultValue("5m") Duration refreshInterval,
        @DefaultValue("24h") Duration outageTolerance) {

    static final Duration REFRESH_INTERVAL_MIN = Duration.ofSeconds(1);

    SigningKeyProperties {
        if (refreshInterval.compareTo(REFRESH_INTERVAL_MIN) < 0) {
            throw new UnsafeSettingException("holdfast.security.signing-keys.refresh-interval must be at least 1s");
        }
        if (outageTolerance.isNegative()) {
            throw new UnsafeSettingException("holdfast.security.signing-keys.outage-tolerance must not be negative");
        }
    }
}
