package io.holdfast.spring;

import io.holdfast.client.HoldfastException;
import io.holdfast.client.Message;
import io.holdfast.client.ReceivedMessage;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.expression.Expression;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.common.LiteralExpression;
import org.springframework.expression.common.TemplateParserContext;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.util.Assert;

/**
 * Sends the results of a listener to the queue that its {@link SendTo} annotation names, or else to the requester. The
 * listener's work is committed by then, so a rejected result must not cause a redelivery.
 */
final class ReplySender {

    private static final Logger LOG = LoggerFactory.getLogger(ReplySender.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final String REPLY_TO = "reply-to";
    private static final String CORRELATION_ID = "correlation-id";

    /** The root object of a destination's expression. For a batch, the request is its first message. */
    record Exchange(ReceivedMessage request, Object result) {}

    private final QueueResolver queues;
    private final MessageMapper mapper;
    private final boolean isAnnotated;
    private final boolean isBatch;
    private final @Nullable Expression destination;
    private final StandardEvaluationContext context = new StandardEvaluationContext();

    ReplySender(
            Method method,
            Class<?> beanType,
            boolean isBatch,
            ConfigurableBeanFactory beans,
            QueueResolver queues,
            MessageMapper mapper) {
        this.queues = queues;
        this.mapper = mapper;
        this.isBatch = isBatch;
        var annotation = AnnotatedElementUtils.findMergedAnnotation(method, SendTo.class);
        if (method.getReturnType() == void.class) {
            Assert.isNull(annotation, "@SendTo requires a result, but the method is void");
        } else if (annotation == null) {
            annotation = AnnotatedElementUtils.findMergedAnnotation(beanType, SendTo.class);
        }
        isAnnotated = annotation != null;
        destination = annotation == null || annotation.value().length == 0 ? null : parse(annotation, beans);
        context.setBeanResolver(new BeanFactoryResolver(beans));
    }

    private static Expression parse(SendTo annotation, ConfigurableBeanFactory beans) {
        Assert.isTrue(annotation.value().length == 1, "@SendTo must name exactly one queue");
        var text = Placeholders.evaluate(annotation.value()[0], beans);
        return new SpelExpressionParser().parseExpression(text, new TemplateParserContext("!{", "}"));
    }

    /** @throws UnprocessableMessageException if {@link SendTo} requires a result to be sent that cannot be */
    void send(ReceivedMessage request, Object result) throws InterruptedException {
        if (!isAnnotated && (isBatch || !request.attributes().containsKey(REPLY_TO))) {
            return;
        }
        try {
            deliver(request, queue(request, result), correlate(request, mapper.message(result)));
        } catch (HoldfastException | IllegalArgumentException | ExpressionException e) {
            if (isAnnotated) {
                throw new UnprocessableMessageException(
                        "the message was processed, but its result cannot be sent: " + e.getMessage(), e);
            }
            LOG.warn("Discarded the result of {}: {}", request, e.getMessage());
        } catch (InterruptedException e) {
            LOG.error("The listener was stopped before it could send the result of {}", request);
            throw e;
        }
    }

    /** Returns the name of the destination without prefix, or null for the address in the request. */
    private @Nullable String queue(ReceivedMessage request, Object result) {
        if (destination == null) {
            return null;
        }
        var name = Objects.toString(destination.getValue(context, new Exchange(request, result), String.class), "");
        boolean isRequester = name.equals(request.attributes().get(REPLY_TO))
                && SendObservations.TEMPORARY.matcher(name).find();
        return isRequester ? null : name;
    }

    private static Message correlate(ReceivedMessage request, Message reply) {
        var id = request.attributes().get(CORRELATION_ID);
        return id == null || reply.attributes().containsKey(CORRELATION_ID)
                ? reply
                : reply.attribute(CORRELATION_ID, id);
    }

    private void deliver(ReceivedMessage request, @Nullable String queue, Message reply) throws InterruptedException {
        long begin = System.nanoTime();
        while (true) {
            try {
                if (queue != null) {
                    queues.send(queue, target -> target.send(reply));
                } else if (!request.reply(reply)) {
                    LOG.warn(
                            "Discarded the result of {}: it has no reply-to attribute, or that queue is gone", request);
                }
                return;
            } catch (HoldfastException e) {
                if (!mayRetry(e, System.nanoTime() - begin)) {
                    throw e;
                }
                LOG.warn(
                        "Cannot send the result of {} to {}; retrying: {}",
                        request,
                        Objects.toString(queue, "the requester"),
                        e.getMessage());
                Thread.sleep(RETRY_DELAY.toMillis());
            }
        }
    }

    private boolean mayRetry(HoldfastException failure, long elapsedNanos) {
        if (failure.code().equals("queue-unknown") || failure.code().equals("forbidden")) {
            // A fixed destination fails for every message, whereas one message's wrong address must not block the rest.
            return destination instanceof LiteralExpression
                    || (isAnnotated && elapsedNanos < queues.requestLimit().toNanos());
        }
        return failure.status() / 100 != 4
                || failure.status() == 401
                || failure.status() == 429
                || failure.code().equals("queue-paused");
    }
}
