package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.HandlerMethod;
import org.springframework.util.Assert;
import org.springframework.util.ReflectionUtils;

/** Converts messages to the parameter types of a {@link QueueListener} method and invokes it. */
final class ListenerMethod {

    /** Ends the resolution of recursive bounds such as {@code T extends Comparable<T>}. */
    private static final int TYPE_DEPTH_MAX = 8;

    private final Object bean;
    private final Method declared;

    /** The method to invoke, which is that of an interface if the bean is a JDK proxy. */
    private final Method method;

    private final boolean isBatch;
    private final List<ListenerArgument> arguments = new ArrayList<>();
    private final ReplySender replies;

    /**
     * @param isBatch whether the parameters are lists with one element per message
     * @throws IllegalArgumentException if the declaration cannot work
     */
    ListenerMethod(
            Object bean,
            ResolvableType beanType,
            Method declared,
            boolean isBatch,
            ConfigurableBeanFactory beans,
            QueueResolver queues,
            MessageMapper mapper) {
        this.bean = bean;
        this.declared = declared;
        this.isBatch = isBatch;
        method = AopUtils.selectInvocableMethod(declared, bean.getClass());
        ReflectionUtils.makeAccessible(method);
        Assert.isTrue(
                !AsyncMethods.hasDeferredResult(declared) && !AsyncMethods.isAnnotated(declared, beanType.toClass()),
                "it is asynchronous, so messages would be acknowledged too early; make it synchronous");
        var owner = beanType.as(declared.getDeclaringClass());
        // These parameters include the annotations of overridden methods.
        for (var parameter : new HandlerMethod(bean, declared).getMethodParameters()) {
            parameter.initParameterNameDiscovery(new DefaultParameterNameDiscoverer());
            var type = resolve(ResolvableType.forType(parameter.getGenericParameterType(), owner), 0);
            arguments.add(argument(parameter, type, beans, mapper));
        }
        long bodies = arguments.stream()
                .filter(argument -> argument instanceof PayloadArgument payload && !payload.isMessage())
                .count();
        Assert.isTrue(bodies <= 1, "it must have at most one body parameter; annotate headers with @Header");
        replies = new ReplySender(declared, beanType.toClass(), isBatch, beans, queues, mapper);
    }

    private ListenerArgument argument(
            MethodParameter parameter, ResolvableType type, ConfigurableBeanFactory beans, MessageMapper mapper) {
        if (HeaderArgument.supports(parameter)) {
            Assert.isTrue(!isBatch, "a batch has no headers; declare a List<Message<T>> instead");
            return new HeaderArgument(parameter, beans);
        }
        Assert.isTrue(!isBatch || type.resolve() == List.class, "it receives batches, so its parameters must be lists");
        var single = isBatch ? type.getGeneric() : type;
        if (single.resolve() == ReceivedMessage.class) {
            return message -> message;
        }
        var element = single.asCollection().getGeneric().toClass();
        Assert.isTrue(
                element != ReceivedMessage.class && element != Message.class,
                "a list of messages requires batch in the annotation");
        return new PayloadArgument(parameter, single, mapper, beans);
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

    /** @throws IllegalArgumentException if a parameter cannot hold the headers of the schedule's messages */
    void requireAccepts(ScheduleDeclaration schedule) {
        for (var argument : arguments) {
            if (argument instanceof HeaderArgument header) {
                schedule.sampleAttributes().forEach(header::requireConvertible);
            }
        }
    }

    /** Returns whether both are the same method, possibly of different beans. */
    boolean isSameAs(ListenerMethod other) {
        return declared.equals(other.declared);
    }

    /**
     * Invokes the method, returns its result, and propagates any exception that it throws.
     *
     * @param messages exactly one message, unless this is a batch listener
     * @throws UnprocessableMessageException if a body cannot be converted to the parameter type, or is invalid
     */
    @Nullable
    Object call(List<ReceivedMessage> messages) throws Exception {
        var values = new ArrayList<Object>();
        for (var argument : arguments) {
            var each = new ArrayList<Object>();
            for (var message : messages) {
                each.add(argument.resolve(message));
            }
            values.add(isBatch ? each : each.get(0));
        }
        try {
            return requireSuccess(method.invoke(bean, values.toArray()));
        } catch (InvocationTargetException e) {
            ReflectionUtils.rethrowException(e.getTargetException());
            throw e;
        }
    }

    /** The declared type can hide a future or a publisher, whose work may have failed, or may never run. */
    private @Nullable Object requireSuccess(@Nullable Object result) {
        Assert.state(
                result == null || !AsyncMethods.isIncomplete(result),
                () -> this + " returned an incomplete result; call join() or block()");
        return switch (result) {
            case CompletableFuture<?> stage -> stage.toCompletableFuture().join();
            case Future<?> future -> future.resultNow();
            case null, default -> result;
        };
    }

    /** Sends the result of an invocation, unless it is null. */
    void reply(List<ReceivedMessage> messages, Object result) throws InterruptedException {
        if (result != null) {
            replies.send(messages.get(0), result);
        }
    }

    @Override
    public String toString() {
        return declared.getDeclaringClass().getSimpleName() + "." + declared.getName();
    }
}
