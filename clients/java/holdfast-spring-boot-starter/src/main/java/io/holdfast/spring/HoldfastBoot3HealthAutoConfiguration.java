package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.CompositeHealthContributor;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthContributor;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Auto-configures a health indicator for each client on Spring Boot 3, whose health API is in other packages. */
@AutoConfiguration(
        after = HoldfastAutoConfiguration.class,
        // By name, because the class cannot be loaded on Spring Boot 3.
        afterName = "io.holdfast.spring.HoldfastHealthAutoConfiguration")
@ConditionalOnClass(HealthContributor.class)
@ConditionalOnBean(Holdfast.class)
@ConditionalOnExpression("${management.health.holdfast.enabled:${management.health.defaults.enabled:true}}")
final class HoldfastBoot3HealthAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(name = {"holdfastHealthIndicator", "holdfastHealthContributor"})
    HealthContributor holdfastHealthContributor(
            Map<String, Holdfast> clients, ObjectProvider<QueueListeners> listeners) {
        return clients.size() == 1
                ? indicator(clients.values().iterator().next(), listeners)
                : CompositeHealthContributor.fromMap(clients, client -> indicator(client, listeners));
    }

    private HealthContributor indicator(Holdfast client, ObjectProvider<QueueListeners> listeners) {
        return new AbstractHealthIndicator(HealthDetails.CHECK_FAILED) {
            @Override
            protected void doHealthCheck(Health.Builder health) {
                var found = HealthDetails.of(client, listeners);
                health.status(found.isUp() ? Status.UP : Status.DOWN).withDetails(found.details());
            }
        };
    }
}
