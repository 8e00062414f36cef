package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.HoldfastClientProperties.ListenerOverrides;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * Auto-configures queue listeners, declared queues and the {@link HoldfastTemplate}. The client and the JSON mapper are
 * resolved on demand, so startup fails only if a feature that is in use lacks one of them.
 */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnBean(Holdfast.class)
@EnableConfigurationProperties(HoldfastClientProperties.class)
public final class HoldfastQueueAutoConfiguration {

    @Bean
    QueueResolver holdfastQueueResolver(
            ObjectProvider<Holdfast> client,
            HoldfastClientProperties properties,
            ObjectProvider<QueueDeclaration> declarations,
            Environment environment) {
        rejectUnknown(environment, "holdfast.client.queues", Bindable.listOf(QueueProperties.class));
        return new QueueResolver(client::getObject, properties, declarations);
    }

    @Bean
    QueueListeners holdfastQueueListeners(
            ConfigurableListableBeanFactory beans,
            QueueResolver queues,
            ObjectProvider<ObservationRegistry> observations,
            ApplicationEventPublisher events,
            HoldfastClientProperties properties,
            Environment environment) {
        rejectUnknown(environment, "holdfast.client.listeners", Bindable.mapOf(String.class, ListenerOverrides.class));
        var scanner = new ListenerScanner(beans, queues, properties.listeners(), events);
        var registry = observations.getIfUnique(() -> ObservationRegistry.NOOP);
        boolean isPartial = environment.getProperty("holdfast.test.partial-context", Boolean.class, false);
        return new QueueListeners(scanner, queues, registry, properties, isPartial);
    }

    @Bean
    @Lazy
    @ConditionalOnMissingBean(value = HoldfastTemplate.class, name = "holdfastTemplate")
    HoldfastTemplate holdfastTemplate(
            ConfigurableListableBeanFactory beans,
            Holdfast client,
            QueueResolver queues,
            HoldfastClientProperties properties) {
        return new ClientTemplate(queues, MessageMapper.of(beans), client.locks(), properties.namePrefix());
    }

    /** Fails on misspelled properties under the prefix, which Spring Boot would ignore. */
    private static void rejectUnknown(Environment environment, String prefix, Bindable<?> type) {
        var strict = new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter());
        Binder.get(environment).bind(prefix, type, strict);
    }
}
