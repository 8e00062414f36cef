package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.micrometer.core.instrument.binder.MeterBinder;
import jakarta.persistence.EntityManager;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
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
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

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

    /** Covers a {@link HoldfastCacheManager} that is not a bean, such as one inside a composite manager. */
    @Bean
    static SmartInitializingSingleton holdfastCacheableResolver(ConfigurableListableBeanFactory beans) {
        return () -> CacheableResolver.install(beans);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(TransactionExecutionListener.class)
    static class TransactionSupport {

        @Bean
        static TransactionObserver holdfastTransactionObserver() {
            return new TransactionObserver();
        }

        @Bean
        static SmartInitializingSingleton holdfastListenerRollback(ListableBeanFactory beans) {
            return () -> beans.getBeanProvider(TransactionAspectSupport.class).forEach(ListenerRollback::install);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({AbstractEntityManagerFactoryBean.class, EntityManager.class})
    static class JpaSupport {

        @Bean
        static EntityManagerClock holdfastEntityManagerClock() {
            return new EntityManagerClock();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Metrics {

        @Bean
        MeterBinder holdfastClientMeters(ListableBeanFactory beans, ClientFactory factory) {
            return registry -> beans.getBeansOfType(Holdfast.class, false, true).forEach((name, client) -> {
                new ClientMeters(name, client).bindTo(registry);
                if (factory.hasCreated(client) && beans.containsBean("holdfastLockProvider")) {
                    new ClientMeters("shedlock", factory.shedLockClient()).bindTo(registry);
                }
            });
        }
    }
}
