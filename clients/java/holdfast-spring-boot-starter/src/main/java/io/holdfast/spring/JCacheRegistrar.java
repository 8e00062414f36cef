package io.holdfast.spring;

import java.util.Objects;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Restores Spring Boot's {@code javax.cache.CacheManager}, which Boot omits if a Spring cache manager exists, but which
 * Hibernate's second-level cache may need. Boot's own factory method creates the bean, and only if it is requested.
 */
record JCacheRegistrar(Environment environment) implements BeanFactoryPostProcessor {

    /** The name of both the bean and its factory method. */
    private static final String BEAN = "jCacheCacheManager";

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        var configuration = BootCache.className("JCacheCacheConfiguration");
        if (!isAvailable(configuration, beans) || BootCache.hasBean("javax.cache.CacheManager", beans)) {
            return;
        }
        var registry = (BeanDefinitionRegistry) beans;
        registry.registerBeanDefinition(configuration, lazy(new RootBeanDefinition(configuration)));
        var manager = lazy(new RootBeanDefinition());
        manager.setFactoryBeanName(configuration);
        manager.setFactoryMethodName(BEAN);
        manager.getConstructorArgumentValues().addGenericArgumentValue(jCacheProperties(beans));
        manager.setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR);
        manager.setDestroyMethodName("close");
        registry.registerBeanDefinition(BEAN, manager);
    }

    /** Applies Boot's conditions: the libraries are present, and a provider is named or is the only one. */
    private boolean isAvailable(String configuration, ConfigurableListableBeanFactory beans) {
        var loader = beans.getBeanClassLoader();
        var provider = "javax.cache.spi.CachingProvider";
        return Stream.of(configuration, provider, "org.springframework.cache.jcache.JCacheCacheManager")
                        .allMatch(name -> ClassUtils.isPresent(name, loader))
                && (environment.containsProperty("spring.cache.jcache.provider")
                        || ServiceLoader.load(ClassUtils.resolveClassName(provider, loader), loader).stream()
                                        .count()
                                == 1);
    }

    /** Omits {@code cache-names}, which are Holdfast's caches. Creating them in JCache fails if they exist there. */
    private Object jCacheProperties(ConfigurableListableBeanFactory beans) {
        var type = ClassUtils.resolveClassName(BootCache.className("CacheProperties"), beans.getBeanClassLoader());
        var properties = BeanUtils.instantiateClass(type);
        var jCache = Objects.requireNonNull(new BeanWrapperImpl(properties).getPropertyValue("jcache"));
        Binder.get(environment).bind("spring.cache.jcache", Bindable.ofInstance(jCache));
        return properties;
    }

    private static RootBeanDefinition lazy(RootBeanDefinition definition) {
        definition.setLazyInit(true);
        // Ahead-of-time processing cannot generate the argument, and this class runs again at startup.
        definition.setAttribute(BeanRegistrationAotProcessor.IGNORE_REGISTRATION_ATTRIBUTE, true);
        return definition;
    }
}
