package io.holdfast.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a method of a singleton bean as a consumer of a queue or topic.
 *
 * <p>The method may declare a body parameter and a {@link io.holdfast.client.ReceivedMessage} parameter. The body can
 * be a {@code String}, a {@code byte[]}, a {@link io.holdfast.client.Content} or any type that can be read from JSON.
 * Spring's {@code Message<T>}, {@code @Header}, {@code @Headers}, {@code @Payload}, {@code @Valid} and {@code @SendTo} are
 * supported too. A declaration that cannot work fails at startup.
 *
 * <p>The message is acknowledged after the method has returned and its transaction, if any, has committed. If the method
 * throws an exception, the message is redelivered.
 *
 * @see QueueSchedule
 * @see QueueHeaders
 * @see RetryLaterException
 * @see UnprocessableMessageException
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface QueueListener {

    /** The name of the queue, a placeholder such as {@code ${billing.queue}}, or a SpEL expression. */
    String value() default "";

    /**
     * The topic to subscribe to, or a placeholder. The named queue is created if necessary, and the instances of the
     * application share its messages. If no queue is named, each instance gets every message, through a temporary queue
     * that exists while the listener runs.
     *
     * @see SubscriptionGapEvent
     */
    String topic() default "";

    /** The subjects to receive from the topic, as patterns such as {@code eu.*.paid} or placeholders; by default all. */
    String[] match() default {};

    /**
     * The ID of this listener in the {@link QueueListenerRegistry} and in the properties under {@code
     * holdfast.client.listeners}, which override {@link #concurrency}, {@link #batch}, {@link #prefetch} and {@link
     * #timeout}. Defaults to the queue name, or else the topic. Listeners with the same ID are configured, started and
     * stopped together.
     */
    String id() default "";

    /** The maximum number of concurrent invocations. */
    int concurrency() default 1;

    /**
     * The maximum number of messages per invocation, from 1 to 100. If greater than 1, the parameters must be lists.
     * When a batch fails, its messages are retried individually, so that one bad message does not fail the others.
     */
    int batch() default 1;

    /**
     * The maximum number of messages to receive in advance, in addition to those being processed: 0, or from {@link
     * #batch} to 1,000. They are kept hidden, keep the order of their groups, and are released when the listener stops.
     * Prefetching speeds up short methods, but priorities, rates and pauses do not apply to a message once it waits here.
     */
    int prefetch() default 0;

    /**
     * The maximum time to process a message or batch, such as {@code 5m}, or a placeholder. Afterwards the method is
     * interrupted and the delivery fails. By default, a delivery is extended for as long as the method runs.
     */
    String timeout() default "";
}
