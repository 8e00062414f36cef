package io.holdfast.spring;

import io.holdfast.client.HoldfastException;
import io.holdfast.client.Message;
import io.holdfast.client.NotAllowedException;
import io.holdfast.client.ReceivedMessage;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.expression.Expression;
import org.springframework.expression.common.LiteralExpression;
import org.springframework.expression.common.TemplateParserContext;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.util.Assert;

/** Sends the results of a listener to the queue that its {@link SendTo} annotation names, or else to the requester. */
final class ReplySender {

    private static final Logger LOG = LoggerFactory.getLogger(ReplySender.class);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Set<String> SPRING_HEADERS =
            Set.of(MessageHeaders.ID, MessageHeaders.TIMESTAMP, MessageHeaders.CONTENT_TYPE);

    /** The root object of a destination's expression. For a batch, the request is its first message. */
    record Exchange(ReceivedMessage request, Object result) {}

    private final QueueResolver queues;
    private final MessageMapper mapper;
    private final @Nullable Expression destination;
    private final StandardEvaluationContext context = new StandardEvaluationContext();

    private ReplySender(SendTo annotation, ConfigurableBeanFactory beans, QueueResolver queues, MessageMapper mapper) {
        this.queues = queues;
        this.mapper = mapper;
        if (annotation.value().length == 0) {
            destination = null;
            return;
        }
        Assert.isTrue(annotation.value().length == 1, "@SendTo must name exactly one queue");
        var text = Objects.toString(
                new EmbeddedValueResolver(beans)
                        .resolveStringValue(Placeholders.resolve(annotation.value()[0], beans)),
                "");
        destination = new SpelExpressionParser().parseExpression(text, new TemplateParserContext("!{", "}"));
        Assert.hasText(text, "the queue name in @SendTo must not be empty");
        context.setBeanResolver(new BeanFactoryResolver(beans));
    }

    /** Returns the sender for a method, or null if its results are not sent. */
    static @Nullable ReplySender of(
            Method method,
            Class<?> beanType,
            ConfigurableBeanFactory beans,
            QueueResolver queues,
            MessageMapper mapper) {
        var annotation = AnnotatedElementUtils.findMergedAnnotation(method, SendTo.class);
        if (method.getReturnType() == void.class) {
            Assert.isNull(annotation, "@SendTo requires a result, but the method is void");
        } else if (annotation == null) {
            annotation = AnnotatedElementUtils.findMergedAnnotation(beanType, SendTo.class);
        }
        return annotation == null ? null : new ReplySender(annotation, beans, queues, mapper);
    }

    private boolean isFixed() {
        return destination instanceof LiteralExpression;
    }

    /** Waits while a fixed destination is missing or forbidden, since every message would otherwise fail. */
    void send(ReceivedMessage request, Object result) throws InterruptedException {
        if (destination == null) {
            if (!request.reply(toMessage(result))) {
                LOG.warn("Discarded the result of {}: it has no reply-to attribute, or that queue is gone", request);
            }
            return;
        }
        var queue = destination.getValue(context, new Exchange(request, result), String.class);
        var reply = toMessage(result);
        while (true) {
            try {
                queues.open(queue).send(reply);
                return;
            } catch (HoldfastException e) {
                if (!isFixed() || !(e instanceof NotAllowedException || e.code().equals("queue-unknown"))) {
                    throw e;
                }
                LOG.warn("Cannot send the result of {} to {}; retrying: {}", request, queue, e.getMessage());
                Thread.sleep(RETRY_DELAY.toMillis());
            }
        }
    }

    private Message toMessage(Object result) {
        if (!(result instanceof org.springframework.messaging.Message<?> spring)) {
            return mapper.message(result);
        }
        var message = mapper.message(spring.getPayload());
        for (var header : spring.getHeaders().entrySet()) {
            var name = header.getKey();
            if (name.equals(QueueHeaders.GROUP)) {
                message = message.group(header.getValue().toString());
            } else if (!SPRING_HEADERS.contains(name) && !name.startsWith(QueueHeaders.PREFIX)) {
                message = message.attribute(name.toLowerCase(Locale.ROOT), String.valueOf(header.getValue()));
            }
        }
        return message;
    }
}
