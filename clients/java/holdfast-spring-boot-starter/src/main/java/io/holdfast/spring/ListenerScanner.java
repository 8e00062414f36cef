package io.holdfast.spring;

import io.holdfast.spring.HoldfastClientProperties.ListenerOverrides;
import java.lang.reflect.Method;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanExpressionException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.expression.ExpressionException;
import org.springframework.util.Assert;
import org.springframework.util.function.SingletonSupplier;

/** Finds and validates the {@link QueueListener} methods of all beans. */
final class ListenerScanner {

    private final ConfigurableListableBeanFactory beans;
    private final QueueResolver queues;
    private final ApplicationEventPublisher events;
    private final Supplier<MessageMapper> mapper;
    private final Map<String, ListenerOverrides> overrides;

    ListenerScanner(
            ConfigurableListableBeanFactory beans,
            QueueResolver queues,
            Map<String, ListenerOverrides> overrides,
            ApplicationEventPublisher events) {
        this.events = events;
        this.beans = beans;
        this.queues = queues;
        this.overrides = overrides;
        mapper = SingletonSupplier.of(() -> MessageMapper.of(beans));
    }

    List<ListenerEndpoint> scan() {
        var endpoints = new ArrayList<ListenerEndpoint>();
        AnnotatedMethods.forEach(
                beans,
                QueueListener.class,
                (bean, type, method, listener) -> endpoints.add(endpoint(bean, type, method, listener)));
        for (var annotation : List.of(QueueSchedule.class, QueueSchedules.class)) {
            AnnotatedMethods.forEach(beans, annotation, (bean, type, method, schedule) -> requireListener(method));
        }
        return endpoints;
    }

    private static void requireListener(Method method) {
        Assert.state(
                AnnotatedElementUtils.hasAnnotation(method, QueueListener.class),
                () -> "@QueueSchedule requires @QueueListener on " + method);
    }

    private ListenerEndpoint endpoint(String bean, Class<?> type, Method method, QueueListener listener) {
        if (!beans.isSingleton(bean)) {
            throw new IllegalStateException(
                    "bean '" + bean + "' must be a singleton, because it has the queue listener " + method);
        }
        try {
            return endpoint(beans.getBean(bean), genericType(bean, type), method, listener);
        } catch (IllegalArgumentException | DateTimeException | ExpressionException | BeanExpressionException e) {
            throw new IllegalStateException("invalid queue listener " + method + ": " + e.getMessage(), e);
        }
    }

    private ListenerEndpoint endpoint(Object bean, ResolvableType type, Method method, QueueListener listener) {
        var topic = listener.topic().isEmpty() ? "" : Placeholders.evaluate(listener.topic(), beans);
        boolean isTemporary = listener.value().isEmpty() && !topic.isEmpty();
        var queue = isTemporary ? "" : Placeholders.evaluate(listener.value(), beans);
        var patterns = Stream.of(listener.match())
                .map(pattern -> Placeholders.evaluate(pattern, beans))
                .toArray(String[]::new);
        Assert.isTrue(!topic.isEmpty() || patterns.length == 0, "match requires a topic");
        var id = listener.id().isEmpty() ? (isTemporary ? topic : queue) : Placeholders.evaluate(listener.id(), beans);
        var settings = overrides.getOrDefault(id, ListenerOverrides.NONE);
        int concurrency = Objects.requireNonNullElse(settings.concurrency(), listener.concurrency());
        int batch = Objects.requireNonNullElse(settings.batch(), listener.batch());
        int prefetch = Objects.requireNonNullElse(settings.prefetch(), listener.prefetch());
        // Only the annotation decides whether a List parameter is a batch or a single JSON array.
        boolean isBatch = listener.batch() > 1;
        if (batch > 1 && !isBatch) {
            throw new IllegalStateException("holdfast.client.listeners." + id
                    + ".batch requires a batch listener; set batch in the annotation of " + method);
        }
        var timeout = settings.timeout() != null || listener.timeout().isEmpty()
                ? settings.timeout()
                : DurationStyle.detectAndParse(Placeholders.evaluate(listener.timeout(), beans));
        var invoker = new ListenerMethod(bean, type, method, isBatch, beans, queues, mapper.get());
        var schedules = ScheduleDeclaration.of(method, beans);
        for (var schedule : schedules) {
            Assert.isTrue(!isTemporary, "a schedule requires a named queue");
            if (schedule.isEnabled()) {
                invoker.requireAccepts(schedule);
            }
            queues.declareSchedule(queue, schedule);
        }
        if (isTemporary) {
            Runnable onGap = () -> events.publishEvent(new SubscriptionGapEvent(id, topic));
            Function<StartupDeadline, ListenerSource.Direct> sources =
                    deadline -> new TemporarySubscription(queues.topic(topic), patterns, concurrency, onGap, deadline);
            return new ListenerEndpoint(id, queue, schedules, sources, concurrency, batch, prefetch, timeout, invoker);
        }
        var source = new ListenerSource.Durable(queues.resolve(queue), queues);
        if (!topic.isEmpty()) {
            queues.declareSubscription(queue, topic, patterns);
        }
        return new ListenerEndpoint(
                id, queue, schedules, deadline -> source, concurrency, batch, prefetch, timeout, invoker);
    }

    /** The type arguments of a bean such as {@code new Importer<Order>()} are known only from its factory method. */
    private ResolvableType genericType(String bean, Class<?> type) {
        var declared = beans.containsBeanDefinition(bean)
                ? beans.getMergedBeanDefinition(bean).getResolvableType()
                : ResolvableType.NONE;
        return declared.resolve() == type ? declared : ResolvableType.forClass(type);
    }
}
