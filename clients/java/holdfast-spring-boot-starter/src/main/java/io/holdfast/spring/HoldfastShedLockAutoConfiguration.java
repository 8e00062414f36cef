package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;

/** Auto-configures a ShedLock provider unless the application defines one. */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnClass(LockProvider.class)
@ConditionalOnSingleCandidate(Holdfast.class)
@EnableConfigurationProperties(HoldfastClientProperties.class)
public final class HoldfastShedLockAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    HoldfastLockProvider holdfastLockProvider(
            Holdfast holdfast, ObjectProvider<ClientFactory> factory, HoldfastClientProperties properties) {
        var clients = factory.getIfAvailable();
        // The connection of an application's own client is unknown, so it cannot have a second one.
        return clients != null && clients.hasCreated(holdfast)
                ? new HoldfastLockProvider(
                        clients.shedLockClient(), properties.namePrefix(), ClientFactory.SESSION_TTL_MAX)
                : new HoldfastLockProvider(holdfast, properties.namePrefix());
    }
}
