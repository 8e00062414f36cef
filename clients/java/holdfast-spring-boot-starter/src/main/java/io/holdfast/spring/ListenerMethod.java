package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Future;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ReflectionUtils;

/** Converts messages to the parameter types of a {@link QueueListener} method and invokes it. */
final class ListenerMethod {

    /** Ends the resolution of recursive bounds such as {@code T extends Comparable<T>}. */
    private static final int TYPE_DEPTH_MAX = 8;

    private final Object bean;
    private final Method method;
    private final boolean isBatch;
    private final List<Type> types;
    private final MessageMapper mapper;

    /** @param isBatch whether the parameters are lists with one element per message */
    ListenerMethod(Object bean, ResolvableType beanType, Method declared, boolean isBatch, MessageMapper mapper) {
        this.bean = bean;
        this.isBatch = isBatch;
        this.mapper = mapper;
        method = AopUtils.selectInvocableMethod(declared, bean.getClass());
        ReflectionUtils.makeAccessible(method);
        var result = method.getReturnType();
        if (Future.class.isAssignableFrom(result)
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null
                || AnnotatedElementUtils.hasAnnotation(declared, Async.class)
                || AnnotatedElementUtils.hasAnnotation(beanType.toClass(), Async.class)) {
            throw new IllegalStateException("the queue listener " + declared
                    + " is asynchronous, so messages would be acknowledged too early; make it synchronous");
        }
        var owner = beanType.as(declared.getDeclaringClass());
        types = Arrays.stream(declared.getGenericParameterTypes())
                .map(type -> resolve(ResolvableType.forType(type, owner), 0).getType())
                .map(type -> isBatch ? elements(type, declared) : type)
                .toList();
        long bodies =
                types.stream().filter(type -> type != ReceivedMessage.class).count();
        if (bodies > 1 || types.size() > bodies + 1) {
            throw new IllegalStateException("the queue listener " + declared
                    + " must have at most one body parameter and one ReceivedMessage parameter");
        }
    }

    /** Replaces the type variables of a generic bean class with their actual types. */
    private static ResolvableType resolve(ResolvableType type, int depth) {
        if (type.getComponentType().hasGenerics()) {
            return type; // an array class would drop the type arguments of its elements
        }
        if (type.getType() instanceof Class || !type.hasGenerics() || depth == TYPE_DEPTH_MAX) {
            return ResolvableType.forClass(type.toClass());
        }
        var arguments = Arrays.stream(type.getGenerics()).map(argument -> resolve(argument, depth + 1));
        return ResolvableType.forClassWithGenerics(type.toClass(), arguments.toArray(ResolvableType[]::new));
    }

    private static Type elements(Type list, Method declared) {
        var type = ResolvableType.forType(list);
        if (type.resolve() != List.class || !type.hasGenerics()) {
            throw new IllegalStateException(
                    "the queue listener " + declared + " receives batches, so its parameters must be lists");
        }
        return type.getGeneric().getType();
    }

    /**
     * Invokes the method and propagates any exception that it throws.
     *
     * @param messages exactly one message, unless this is a batch listener
     * @throws UnprocessableMessageException if a body cannot be converted to the parameter type
     */
    void call(List<ReceivedMessage> messages) throws Exception {
        var arguments = new ArrayList<Object>();
        for (var type : types) {
            var values = messages.stream().map(message -> value(message, type)).toList();
            arguments.add(isBatch ? values : values.get(0));
        }
        try {
            method.invoke(bean, arguments.toArray());
        } catch (InvocationTargetException e) {
            ReflectionUtils.rethrowException(e.getTargetException());
        }
    }

    private Object value(ReceivedMessage message, Type type) {
        return type == ReceivedMessage.class ? message : mapper.read(message.body(), type);
    }

    @Override
    public String toString() {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName();
    }
}
