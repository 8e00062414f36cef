package io.holdfast.spring;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;

/** Finds the annotated methods of all beans, without instantiating them. */
final class AnnotatedMethods {

    interface Visitor<A> {
        void visit(String bean, Class<?> type, Method method, A annotation);
    }

    private AnnotatedMethods() {}

    static <A extends Annotation> void forEach(
            ConfigurableListableBeanFactory beans, Class<A> annotation, Visitor<A> visitor) {
        MethodIntrospector.MetadataLookup<A> lookup =
                method -> AnnotatedElementUtils.findMergedAnnotation(method, annotation);
        for (var name : beans.getBeanNamesForType(Object.class, true, false)) {
            var type = ScopedProxyUtils.isScopedTarget(name) ? null : AutoProxyUtils.determineTargetClass(beans, name);
            if (type != null && AnnotationUtils.isCandidateClass(type, annotation)) {
                MethodIntrospector.selectMethods(type, lookup)
                        .forEach((method, found) -> visitor.visit(name, type, method, found));
            }
        }
    }
}
