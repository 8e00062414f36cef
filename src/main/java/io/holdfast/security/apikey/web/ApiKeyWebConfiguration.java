package io.holdfast.security.apikey.web;

import static io.holdfast.security.apikey.ApiKeyPrimitive.KEYS;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.security.apikey.ApiKeyMachine;
import io.holdfast.security.apikey.ApiKeyPrimitive;
import io.holdfast.web.StateMeters;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.info.BuildProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers the API key primitive, the authentication by key, and their contributions to the HTTP API. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(KeyRecoveryProperties.class)
class ApiKeyWebConfiguration {

    @Bean
    ApiKeyPrimitive keyPrimitive() {
        return KEYS;
    }

    @Bean
    ServerVersion serverVersion(ObjectProvider<BuildProperties> build) {
        var known = build.getIfAvailable();
        return new ServerVersion(known == null ? null : known.getVersion());
    }

    @Bean
    MeterBinder keyMeters(CoordinationGroup coordinationGroup) {
        return meters -> new StateMeters(meters, coordinationGroup)
                .gauge("holdfast.keys", "API keys", KEYS, ApiKeyMachine::count);
    }

    @Bean
    MeterBinder keyExpiryMeter(CoordinationGroup coordinationGroup) {
        return meters -> Gauge.builder(
                        "holdfast.keys.expiring", coordinationGroup, ApiKeyWebConfiguration::expiringKeys)
                .description("API keys that expire soon and have no successor")
                .register(meters);
    }

    private static double expiringKeys(CoordinationGroup coordinationGroup) {
        try {
            return coordinationGroup.readLocal(KEYS, (keys, now) ->
                    (double) KeyExpiry.countExpiring(keys.list("", null, Integer.MAX_VALUE), now));
        } catch (ClusterException _) {
            return Double.NaN;
        }
    }
}
