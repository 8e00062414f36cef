package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.transaction.TransactionExecutionListener;

/** Auto-configures the client, which connects on first use and is closed with the application context. */
@AutoConfiguration(after = SslAutoConfiguration.class)
@EnableConfigurationProperties(HoldfastClientProperties.class)
@Import(LockAnnotationConfiguration.class)
public final class HoldfastAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean(HoldfastConnectionDetails.class)
    PropertiesConnectionDetails holdfastConnectionDetails(
            HoldfastClientProperties properties, ObjectProvider<SslBundles> bundles) {
        return new PropertiesConnectionDetails(properties, bundles);
    }

    @Bean(ClientFactory.BEAN_NAME)
    ClientFactory holdfastClientFactory(
            ConfigurableListableBeanFactory beans, HoldfastClientProperties properties, Environment environment) {
        return new ClientFactory(beans, properties, environment.getProperty("spring.application.name"));
    }

    @Bean(destroyMethod = "") // closed by the factory
    @ConditionalOnMissingBean
    Holdfast holdfastClient(ClientFactory factory, HoldfastClientProperties properties) {
        return factory.create(properties.session().ttl());
    }

    @Bean
    CacheWatches holdfastCacheWatches(ConfigurableListableBeanFactory beans, HoldfastClientProperties properties) {
        return new CacheWatches(beans, properties.namePrefix());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(TransactionExecutionListener.class)
    static class TransactionSupport {

        @Bean
        static TransactionObserver holdfastTransactionObserver() {
            return new TransactionObserver();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Metrics {

        @Bean
        MeterBinder holdfastClientMeters(
                ListableBeanFactory beans, ClientFactory factory, HoldfastClientProperties properties) {
            return registry -> {
                beans.getBeansOfType(Holdfast.class, false, true)
                        .forEach((name, client) -> new ClientMeters(name, client).bindTo(registry));
                if (properties.shedlock().hasOwnSession()) {
                    new ClientMeters("shedlock", factory.shedLockClient()).bindTo(registry);
                }
            };
        }
    }
}
