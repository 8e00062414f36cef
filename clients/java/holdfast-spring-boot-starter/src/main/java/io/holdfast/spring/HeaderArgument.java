package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.MethodParameter;
import org.springframework.core.convert.ConversionService;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.messaging.handler.annotation.ValueConstants;
import org.springframework.messaging.handler.annotation.support.HeaderMethodArgumentResolver;
import org.springframework.messaging.handler.annotation.support.HeadersMethodArgumentResolver;
import org.springframework.messaging.handler.invocation.HandlerMethodArgumentResolver;
import org.springframework.messaging.support.GenericMessage;
import org.springframework.messaging.support.MessageHeaderAccessor;
import org.springframework.util.Assert;

/** Resolves a parameter for one or all headers with the resolvers of spring-messaging. */
final class HeaderArgument implements ListenerArgument {

    private static final HeadersMethodArgumentResolver ALL_HEADERS = new HeadersMethodArgumentResolver();

    private final MethodParameter parameter;
    private final HandlerMethodArgumentResolver resolver;

    /** Empty if the parameter takes all headers. */
    private final String name;

    static boolean supports(MethodParameter parameter) {
        return parameter.hasParameterAnnotation(Header.class)
                || parameter.hasParameterAnnotation(Headers.class)
                || ALL_HEADERS.supportsParameter(parameter);
    }

    HeaderArgument(MethodParameter parameter, ConfigurableBeanFactory beans) {
        this.parameter = parameter;
        var header = parameter.getParameterAnnotation(Header.class);
        Assert.isTrue(header != null || ALL_HEADERS.supportsParameter(parameter), "@Headers requires a Map");
        name = header == null ? "" : nameOf(header, parameter, beans);
        resolver = header == null ? ALL_HEADERS : resolverFor(name, parameter, beans);
        if (header == null || !header.required() || !header.defaultValue().equals(ValueConstants.DEFAULT_NONE)) {
            try {
                resolve(new MessageHeaderAccessor().getMessageHeaders());
            } catch (Exception e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            }
        }
    }

    /** Converts the value if this parameter takes the header, so that a conversion that always fails is found at startup. */
    void requireConvertible(String header, String value) {
        if (header.equalsIgnoreCase(name)) {
            try {
                resolve(new MessageHeaders(Map.of(name, value)));
            } catch (Exception e) {
                throw new IllegalArgumentException(
                        "the header " + header + " has values such as " + value + ", which cannot be converted to "
                                + parameter.getGenericParameterType().getTypeName()
                                + "; declare a type that fits, or String",
                        e);
            }
        }
    }

    private static String nameOf(Header header, MethodParameter parameter, ConfigurableBeanFactory beans) {
        var name = header.name().isEmpty() ? parameter.getParameterName() : Placeholders.evaluate(header.name(), beans);
        Assert.isTrue(name != null, "@Header must have a name, unless the class is compiled with -parameters");
        return name;
    }

    private static AttributeResolver resolverFor(
            String name, MethodParameter parameter, ConfigurableBeanFactory beans) {
        var conversions = Objects.requireNonNullElseGet(
                beans.getConversionService(), ApplicationConversionService::getSharedInstance);
        Class<?> source = QueueHeaders.RECEIVED_MESSAGE.equals(name) ? ReceivedMessage.class : String.class;
        var target = parameter.nestedIfOptional().getNestedParameterType();
        Assert.isTrue(
                conversions.canConvert(source, target),
                () -> "the header " + name + " cannot be converted to " + target.getName());
        return new AttributeResolver(conversions, beans);
    }

    @Override
    public @Nullable Object resolve(ReceivedMessage message) throws Exception {
        return resolve(QueueHeaders.of(message));
    }

    private @Nullable Object resolve(MessageHeaders headers) throws Exception {
        return resolver.resolveArgument(parameter, new GenericMessage<>("", headers));
    }

    /** Prefers attributes, whose names are stored in lower case and may be reserved in Spring, such as {@code id}. */
    private static final class AttributeResolver extends HeaderMethodArgumentResolver {

        AttributeResolver(ConversionService conversions, ConfigurableBeanFactory beans) {
            super(conversions, beans);
        }

        @Override
        protected @Nullable Object resolveArgumentInternal(MethodParameter parameter, Message<?> message, String name)
                throws Exception {
            var received = message.getHeaders().get(QueueHeaders.RECEIVED_MESSAGE, ReceivedMessage.class);
            var attribute = received == null ? null : received.attributes().get(name.toLowerCase(Locale.ROOT));
            return attribute != null ? attribute : super.resolveArgumentInternal(parameter, message, name);
        }
    }
}
