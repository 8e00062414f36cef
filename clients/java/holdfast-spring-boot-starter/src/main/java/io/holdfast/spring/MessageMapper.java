package io.holdfast.spring;

import io.holdfast.client.Content;
import io.holdfast.client.Message;
import io.holdfast.client.ReceivedMessage;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.util.Assert;
import org.springframework.util.function.SingletonSupplier;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.json.JsonMapper;

/** Converts between objects and message bodies with the application's Jackson mapper. */
record MessageMapper(Supplier<JsonMapper> mapper) {

    private static final String JACKSON_2 = "com.fasterxml.jackson.databind.ObjectMapper";

    /** The mapper is chosen on its first use, because text and bytes need none. */
    static MessageMapper of(ConfigurableListableBeanFactory beans) {
        return new MessageMapper(SingletonSupplier.of(() -> choose(beans)));
    }

    /** A default mapper in place of the application's would silently omit or rename properties. */
    private static JsonMapper choose(ConfigurableListableBeanFactory beans) {
        var mappers = beans.getBeanProvider(JsonMapper.class);
        return mappers.getIfUnique(() -> {
            Assert.isTrue(
                    mappers.stream().findAny().isEmpty(),
                    "several JsonMapper beans could convert messages; mark one as @Primary");
            Assert.isTrue(
                    !BootCache.hasBean(JACKSON_2, beans),
                    "messages cannot use the ObjectMapper bean of Jackson 2; define a tools.jackson.databind.json.JsonMapper bean with its settings");
            return JsonMapper.builder().findAndAddModules().build();
        });
    }

    /** Converts anything that the application sends or a listener returns. */
    Message message(Object body) {
        if (body instanceof org.springframework.messaging.Message<?> spring) {
            var payload = QueueHeaders.withContentType(spring.getPayload(), spring.getHeaders());
            return QueueHeaders.copy(spring.getHeaders(), message(payload));
        }
        return body instanceof Message message ? message : Message.of(write(body));
    }

    /** Rejects the types that wrap a body, because a consumer cannot restore it from their JSON form. */
    private static void requirePlainValue(Object body) {
        Assert.isTrue(!(body instanceof ReceivedMessage), "cannot send a ReceivedMessage; send its body()");
        Assert.isTrue(!(body instanceof MessageBuilder), "cannot send a MessageBuilder; call build()");
        if (body instanceof Collection<?> elements) {
            Assert.isTrue(
                    elements.stream()
                            .noneMatch(element -> element instanceof Message
                                    || element instanceof org.springframework.messaging.Message),
                    "cannot send a collection of messages as one message; use HoldfastTemplate.sendAll");
        }
    }

    private Content write(Object body) {
        return switch (body) {
            case Content content -> content;
            case String text -> Content.text(text);
            case byte[] bytes -> new Content("application/octet-stream", bytes);
            case null, default -> writeJson(body);
        };
    }

    private Content writeJson(Object body) {
        requirePlainValue(body);
        try {
            return new Content("application/json", mapper.get().writeValueAsBytes(body));
        } catch (JacksonException e) {
            throw new IllegalArgumentException(
                    "cannot write " + body.getClass().getName() + " as JSON: " + e.getMessage(), e);
        }
    }

    Object read(Content body, Type type) {
        if (type == Content.class) {
            return body;
        }
        if (type == String.class) {
            return body.text();
        }
        if (type == byte[].class) {
            return body.bytes();
        }
        var json = mapper.get();
        try {
            return json.readValue(body.bytes(), json.constructType(type));
        } catch (InvalidDefinitionException e) {
            throw new UnreadableTypeException(type, e);
        } catch (JacksonException e) {
            throw new UnprocessableMessageException(
                    "cannot convert the body to " + type.getTypeName() + ": " + e.getMessage(), e);
        }
    }

    /**
     * Checks that the type and its elements can be constructed from an object or a number. The object is truncated, so
     * that no constructor is called with missing arguments.
     *
     * @throws UnreadableTypeException if they cannot
     */
    void requireReadable(ResolvableType type) {
        if (List.of(Content.class, String.class, byte[].class).contains(type.getType())) {
            return;
        }
        var _ = mapper.get(); // fails the startup if there is no suitable one
        var problem = probe("{\"\":0,", type);
        if (problem != null && probe("0.5", type) != null) {
            throw problem;
        }
        if (type.isArray()) {
            requireReadable(type.getComponentType());
        } else if (type.hasGenerics() && type.toClass().getPackageName().equals("java.util")) {
            var arguments = type.getGenerics(); // the last one is the element of a collection, map or optional
            requireReadable(arguments[arguments.length - 1]);
        }
    }

    private UnreadableTypeException probe(String text, ResolvableType type) {
        try {
            read(Content.jsonText(text), type.getType());
            return null;
        } catch (RuntimeException e) {
            return e instanceof UnreadableTypeException problem ? problem : null;
        }
    }
}
