package io.holdfast.web.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.SessionResources;
import io.swagger.v3.oas.annotations.media.Schema;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Schema names are unique: if two classes shared one, the OpenAPI document would show one of them for both. */
@EdgeTest
class ApiSchemaNamesTest {

    private final ApplicationContext application;

    ApiSchemaNamesTest(@Autowired ApplicationContext application) {
        this.application = application;
    }

    @Test
    void aSchemaNameBelongsToOneClass() {
        var classes = new TreeMap<String, Set<String>>();
        records(Stream.concat(requestBodies(), answers()).toList())
                .forEach(type -> classes.computeIfAbsent(schemaName(type), _ -> new TreeSet<>())
                        .add(type.getName()));

        assertThat(classes).hasSizeGreaterThan(150);
        assertThat(classes.values()).filteredOn(sharing -> sharing.size() > 1).isEmpty();
        assertThat(operations().map(ResponseBodies::schema).filter(name -> !name.isEmpty()))
                .isNotEmpty()
                .as("schemas of several classes together")
                .doesNotContainAnyElementsOf(classes.keySet());
    }

    private Stream<Type> requestBodies() {
        return application.getBeansWithAnnotation(RestController.class).values().stream()
                .flatMap(controller -> Stream.of(controller.getClass().getDeclaredMethods()))
                .flatMap(method -> Stream.of(method.getParameters()))
                .filter(parameter -> parameter.isAnnotationPresent(RequestBody.class))
                .map(parameter -> parameter.getParameterizedType());
    }

    private Stream<ResponseBodies> operations() {
        var operations = application.getBean(ApiOperations.class);
        return operations.texts().keySet().stream().map(operations::bodies);
    }

    private Stream<Type> answers() {
        var outcomes = operations().flatMap(operation -> operation.types().stream());
        var contents = application.getBeansOfType(SessionResources.class).values().stream()
                .map(SessionResources::type);
        return Stream.concat(outcomes, contents);
    }

    /** These records and, recursively, the types of their components. */
    private static Set<Class<?>> records(List<Type> types) {
        var found = new LinkedHashSet<Class<?>>();
        var open = new ArrayDeque<>(types);
        while (!open.isEmpty()) {
            switch (open.pop()) {
                case Class<?> type
                when type.isRecord() && found.add(type) -> {
                    for (var component : type.getRecordComponents()) {
                        open.push(component.getGenericType());
                    }
                }
                case ParameterizedType type -> open.addAll(List.of(type.getActualTypeArguments()));
                case GenericArrayType type -> open.push(type.getGenericComponentType());
                default -> {
                    // neither a record nor a collection of records
                }
            }
        }
        return found;
    }

    private static String schemaName(Class<?> type) {
        var schema = type.getAnnotation(Schema.class);
        return schema == null || schema.name().isEmpty() ? type.getSimpleName() : schema.name();
    }
}
