package io.holdfast.spring;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Finds the optional classes and beans of Spring Boot's cache support. */
final class BootCache {

    private BootCache() {}

    static String className(String simpleName) {
        return "org.springframework.boot.cache.autoconfigure." + simpleName;
    }

    /** Returns whether a bean of the class is defined, without creating it. The class may be absent. */
    static boolean hasBean(String className, ConfigurableListableBeanFactory beans) {
        var loader = beans.getBeanClassLoader();
        if (!ClassUtils.isPresent(className, loader)) {
            return false;
        }
        var type = ClassUtils.resolveClassName(className, loader);
        return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false).length > 0;
    }
}
