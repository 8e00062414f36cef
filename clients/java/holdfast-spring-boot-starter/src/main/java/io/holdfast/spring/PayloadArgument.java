package io.holdfast.spring;

import io.holdfast.client.Content;
import io.holdfast.client.ReceivedMessage;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.messaging.Message;
import org.springframework.messaging.converter.SimpleMessageConverter;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.annotation.support.MethodArgumentNotValidException;
import org.springframework.messaging.handler.annotation.support.PayloadMethodArgumentResolver;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.util.Assert;
import org.springframework.validation.BindingResult;
import org.springframework.validation.FieldError;
import org.springframework.validation.Validator;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.annotation.ValidationAnnotationUtils;

/**
 * Resolves a parameter for the body, or for a Spring message that contains it. The application's mapper converts the body,
 * and the resolver of spring-messaging applies {@code @Payload} and {@code @Valid}.
 */
final class PayloadArgument implements ListenerArgument {

    private final MethodParameter parameter;
    private final MessageMapper mapper;
    private final boolean isMessage;
    private final boolean isAnnotated;
    private final ResolvableType payloadType;
    private final PayloadMethodArgumentResolver resolver;

    /** @param type the type of the parameter, or of its elements in a batch listener */
    PayloadArgument(MethodParameter parameter, ResolvableType type, MessageMapper mapper, BeanFactory beans) {
        this.parameter = parameter;
        this.mapper = mapper;
        isMessage = type.toClass() == Message.class || type.toClass() == GenericMessage.class;
        payloadType = isMessage ? type.getGeneric() : type;
        mapper.requireReadable(payloadType);
        var payload = parameter.getParameterAnnotation(Payload.class);
        Assert.isTrue(payload == null || payload.expression().isEmpty(), "@Payload must not have an expression");
        boolean isValidated = requestsValidation(parameter.getParameterAnnotations());
        Assert.isTrue(
                isValidated
                        || !hasValidatedElements(parameter.getParameter().getAnnotatedType())
                        || AnnotatedElementUtils.hasAnnotation(parameter.getContainingClass(), Validated.class),
                "@Valid has no effect on a type argument; put it on the parameter");
        isAnnotated = payload != null || isValidated;
        resolver = new ConvertedPayloadResolver(isValidated ? validator(beans, payloadType.toClass()) : null);
    }

    private static boolean requestsValidation(Annotation[] annotations) {
        return Stream.of(annotations)
                .anyMatch(found -> ValidationAnnotationUtils.determineValidationHints(found) != null);
    }

    private static boolean hasValidatedElements(AnnotatedType type) {
        return type instanceof AnnotatedParameterizedType generic
                && Stream.of(generic.getAnnotatedActualTypeArguments())
                        .anyMatch(element ->
                                requestsValidation(element.getAnnotations()) || hasValidatedElements(element));
    }

    private static Validator validator(BeanFactory beans, Class<?> type) {
        var validator = beans.getBeanProvider(Validator.class).getIfUnique();
        if (validator == null || !validator.supports(type)) {
            throw new IllegalArgumentException("validating " + type.getName()
                    + " requires a single or primary Validator bean; add spring-boot-starter-validation");
        }
        return validator;
    }

    boolean isMessage() {
        return isMessage;
    }

    @Override
    public @Nullable Object resolve(ReceivedMessage message) throws Exception {
        if (!isMessage && !isAnnotated) {
            return mapper.read(message.body(), payloadType.getType()); // may be null, unlike a Spring payload
        }
        var converted = new GenericMessage<>(convert(message.body()), QueueHeaders.of(message));
        try {
            var payload = resolver.resolveArgument(parameter, converted);
            return isMessage && payload != null ? converted : payload;
        } catch (MethodArgumentNotValidException e) {
            throw new UnprocessableMessageException("the body is invalid: " + describe(e.getBindingResult()), e);
        }
    }

    /** Spring's own message begins with the method's signature, which would fill the reason of a dead letter. */
    private static List<String> describe(@Nullable BindingResult result) {
        return result == null
                ? List.of()
                : result.getAllErrors().stream()
                        .map(error -> (error instanceof FieldError field ? field.getField() + " " : "")
                                + error.getDefaultMessage())
                        .toList();
    }

    /** Returns the payload, or an empty optional if there is none. */
    private Object convert(Content body) {
        var mediaType = body.type().toLowerCase(Locale.ROOT);
        if (isMessage && payloadType.toClass() == Object.class && !mediaType.contains("json")) {
            return mediaType.startsWith("text/") ? body.text() : body.bytes();
        }
        try {
            return Objects.requireNonNullElse(mapper.read(body, payloadType.getType()), Optional.empty());
        } catch (UnprocessableMessageException e) {
            if (body.bytes().length > 0) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static final class ConvertedPayloadResolver extends PayloadMethodArgumentResolver {

        ConvertedPayloadResolver(@Nullable Validator validator) {
            super(new SimpleMessageConverter(), validator);
        }

        @Override
        protected Class<?> resolveTargetClass(MethodParameter parameter, Message<?> message) {
            return Object.class;
        }

        /** An empty string or array is a valid body. */
        @Override
        protected boolean isEmptyPayload(@Nullable Object payload) {
            return Optional.empty().equals(payload);
        }

        /** A validator does not descend into a container that is itself the target. */
        @Override
        protected void validate(Message<?> message, MethodParameter parameter, Object target) {
            super.validate(message, parameter, target);
            elements(target).filter(Objects::nonNull).forEach(element -> validate(message, parameter, element));
        }

        private static Stream<?> elements(Object target) {
            if (target instanceof Map<?, ?> map) {
                return map.values().stream();
            }
            if (target instanceof Object[] array) {
                return Stream.of(array);
            }
            return target instanceof Collection<?> collection ? collection.stream() : Stream.empty();
        }
    }
}
