package io.holdfast.spring;

import org.springframework.aop.Advisor;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.type.AnnotationMetadata;

/** Enables {@link WithLock}. */
@Configuration(proxyBeanMethods = false)
@Import(LockAnnotationConfiguration.ProxyRegistrar.class)
class LockAnnotationConfiguration {

    /** Inside method security, and outside transactions and caching, which have the lowest precedence by default. */
    private static final int ORDER = Ordered.LOWEST_PRECEDENCE - 1_000;

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor holdfastLockAdvisor(ConfigurableListableBeanFactory beans) {
        var interceptor = new LockInterceptor(beans);
        var advisor = new DefaultPointcutAdvisor(interceptor, interceptor);
        advisor.setOrder(ORDER);
        return advisor;
    }

    @Bean
    static LockAdvicePlacement holdfastLockAdvicePlacement() {
        return new LockAdvicePlacement();
    }

    /** Keeps the annotation effective with {@code spring.aop.auto=false}. */
    static class ProxyRegistrar implements ImportBeanDefinitionRegistrar {

        @Override
        public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
            AopConfigUtils.registerAutoProxyCreatorIfNecessary(registry);
        }
    }
}
