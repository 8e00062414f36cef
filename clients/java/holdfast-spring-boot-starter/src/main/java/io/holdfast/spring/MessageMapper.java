package io.holdfast.spring;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.client.Content;
import io.holdfast.client.Message;
import io.holdfast.client.ReceivedMessage;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.Collection;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.messaging.support.MessageBuilder;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.exc.InvalidDefinitionException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Converts between objects and message bodies with the application's Jackson mapper. Only the nested classes refer to
 * Jackson, because either version may be absent.
 */
abstract class MessageMapper {

    private static final String JACKSON_3 = "tools.jackson.databind.json.JsonMapper";
    private static final String JACKSON_2 = "com.fasterxml.jackson.databind.ObjectMapper";

    /** Uses the Jackson 3 bean (Spring Boot 4), else the Jackson 2 bean (Spring Boot 3), else a default mapper. */
    static MessageMapper of(ConfigurableListableBeanFactory beans) {
        var loader = beans.getBeanClassLoader();
        var mapper = ClassUtils.isPresent(JACKSON_3, loader) ? Jackson3.find(beans) : null;
        if (mapper == null && ClassUtils.isPresent(JACKSON_2, loader)) {
            mapper = Jackson2.find(beans);
        }
        if (mapper != null) {
            return mapper;
        }
        requireJackson3("a queue listener or HoldfastTemplate without a mapper bean", loader);
        return Jackson3.withDefaults();
    }

    /** Fails if Jackson 3 was excluded, or if dependency management has downgraded its annotations. */
    static void requireJackson3(String feature, ClassLoader loader) {
        try {
            ClassUtils.forName(JACKSON_3, loader);
            Jackson3.checkLinkage();
        } catch (ClassNotFoundException | LinkageError e) {
            throw new IllegalStateException(
                    feature + " requires Jackson 3, which cannot be loaded (" + e + ");"
                            + " do not exclude tools.jackson.core:jackson-databind,"
                            + " and use com.fasterxml.jackson.core:jackson-annotations 2.21 or later",
                    e);
        }
    }

    /** Converts anything that the application sends or a listener returns. */
    final Message message(Object body) {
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
        if (body instanceof Content content) {
            return content;
        }
        if (body instanceof String text) {
            return Content.text(text);
        }
        if (body instanceof byte[] bytes) {
            return new Content("application/octet-stream", bytes);
        }
        requirePlainValue(body);
        try {
            return new Content("application/json", writeJson(body));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "cannot write " + body.getClass().getName() + " as JSON: " + e.getMessage(), e);
        }
    }

    final Object read(Content body, Type type) {
        if (type == Content.class) {
            return body;
        }
        if (type == String.class) {
            return body.text();
        }
        if (type == byte[].class) {
            return body.bytes();
        }
        try {
            return readJson(body.bytes(), type);
        } catch (IOException e) {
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
    final void requireReadable(ResolvableType type) {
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

    private UnreadableTypeException probe(String json, ResolvableType type) {
        try {
            read(Content.jsonText(json), type.getType());
            return null;
        } catch (RuntimeException e) {
            return e instanceof UnreadableTypeException problem ? problem : null;
        }
    }

    abstract byte[] writeJson(Object value) throws IOException;

    abstract Object readJson(byte[] json, Type type) throws IOException;

    private static final class Jackson3 extends MessageMapper {

        private final JsonMapper mapper;

        Jackson3(JsonMapper mapper) {
            this.mapper = mapper;
        }

        static MessageMapper find(ListableBeanFactory beans) {
            var bean = beans.getBeanProvider(JsonMapper.class).getIfUnique();
            return bean == null ? null : new Jackson3(bean);
        }

        static MessageMapper withDefaults() {
            return new Jackson3(JsonMapper.builder().findAndAddModules().build());
        }

        /** Jackson loads some annotation classes only when it first inspects a type. */
        static void checkLinkage() {
            record Probe(int value) {}
            new JsonMapper().convertValue(new Probe(1), Probe.class);
        }

        @Override
        byte[] writeJson(Object value) throws IOException {
            try {
                return mapper.writeValueAsBytes(value);
            } catch (JacksonException e) {
                throw new IOException(e.getMessage(), e);
            }
        }

        @Override
        Object readJson(byte[] json, Type type) throws IOException {
            try {
                return mapper.readValue(json, mapper.constructType(type));
            } catch (InvalidDefinitionException e) {
                throw new UnreadableTypeException(type, e);
            } catch (JacksonException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }

    private static final class Jackson2 extends MessageMapper {

        private final ObjectMapper mapper;

        Jackson2(ObjectMapper mapper) {
            this.mapper = mapper;
        }

        static MessageMapper find(ListableBeanFactory beans) {
            var bean = beans.getBeanProvider(ObjectMapper.class).getIfUnique();
            // The mappers for XML and YAML are subclasses of ObjectMapper.
            return bean != null && "JSON".equals(bean.getFactory().getFormatName()) ? new Jackson2(bean) : null;
        }

        @Override
        byte[] writeJson(Object value) throws IOException {
            return mapper.writeValueAsBytes(value);
        }

        @Override
        Object readJson(byte[] json, Type type) throws IOException {
            try {
                return mapper.readValue(json, mapper.constructType(type));
            } catch (com.fasterxml.jackson.databind.exc.InvalidDefinitionException e) {
                throw new UnreadableTypeException(type, e);
            }
        }
    }
}
