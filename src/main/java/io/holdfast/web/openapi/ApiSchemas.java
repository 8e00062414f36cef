package io.holdfast.web.openapi;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.swagger.v3.core.converter.AnnotatedType;
import io.swagger.v3.core.converter.ModelConverters;
import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.media.ObjectSchema;
import io.swagger.v3.oas.models.media.Schema;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Adds the schemas of responses to the OpenAPI document: which fields are required, and which may be null. */
final class ApiSchemas {

    private static final String REFERENCE = "#/components/schemas/";

    private final Components components;

    ApiSchemas(Components components) {
        this.components = components;
    }

    /** A reference to the schema of this type, which is added together with the schemas that it needs. */
    Schema<?> of(Class<?> type) {
        var resolved =
                ModelConverters.getInstance(true).resolveAsResolvedSchema(new AnnotatedType(type).resolveAsRef(true));
        resolved.referencedSchemas.forEach((name, schema) -> {
            if (!isKnown(name)) {
                components.addSchemas(name, schema);
            }
        });
        describe(type);
        return resolved.schema;
    }

    /**
     * A reference to one schema of this name with the fields of all these records. Fields are required if they are in all of
     * them.
     *
     * @param types records that are used nowhere else in the document
     */
    Schema<?> joined(String name, List<Class<?>> types) {
        if (!isKnown(name)) {
            var forms = types.stream().map(type -> take(of(type))).toList();
            var whole = forms.getFirst();
            forms.stream().skip(1).forEach(form -> join(whole, form));
            components.addSchemas(name, whole);
        }
        return new Schema<>().$ref(REFERENCE + name);
    }

    private boolean isKnown(String name) {
        return components.getSchemas().containsKey(name);
    }

    /** Removes the referenced schema from the document and returns it. */
    private Schema<?> take(Schema<?> reference) {
        return requireNonNull(components.getSchemas().remove(nameOf(reference)));
    }

    private static String nameOf(Schema<?> reference) {
        return reference.get$ref().substring(REFERENCE.length());
    }

    /** Merges the fields of one schema into another. */
    private void join(Schema<?> whole, Schema<?> form) {
        var required = new ArrayList<>(whole.getRequired());
        required.retainAll(form.getRequired());
        whole.setRequired(required);
        form.getProperties().forEach((name, property) -> {
            var known = whole.getProperties().get(name);
            if (known == null) {
                whole.addProperty(name, property);
            } else {
                joinField(known, property);
            }
        });
    }

    private void joinField(Schema<?> known, Schema<?> other) {
        if (known.getEnum() != null) {
            joinWords(known, other);
        }
        var items = known.getItems();
        if (items != null && !items.equals(other.getItems())) {
            known.setItems(joinedItems(nameOf(items), nameOf(other.getItems())));
        }
    }

    private Schema<?> joinedItems(String one, String other) {
        var name = one + "Or" + other;
        if (!isKnown(name)) {
            Schema<?> form = requireNonNull(components.getSchemas().get(one));
            var whole = new ObjectSchema();
            whole.setProperties(new LinkedHashMap<>(form.getProperties()));
            whole.setRequired(form.getRequired());
            join(whole, requireNonNull(components.getSchemas().get(other)));
            components.addSchemas(name, whole);
        }
        return new Schema<>().$ref(REFERENCE + name);
    }

    @SuppressWarnings("unchecked")
    private static <T> void joinWords(Schema<T> known, Schema<?> other) {
        var words = new LinkedHashSet<>(known.getEnum());
        words.addAll((List<T>) other.getEnum());
        known.setEnum(new ArrayList<>(words));
    }

    private void describe(Class<?> type) {
        var named = type.getAnnotation(io.swagger.v3.oas.annotations.media.Schema.class);
        var schema = named == null ? null : components.getSchemas().get(named.name());
        if (schema == null || !type.isRecord()) {
            return;
        }
        for (var component : type.getRecordComponents()) {
            var property = schema.getProperties().get(component.getName());
            if (property instanceof Schema<?> form) {
                describe(schema, component, form);
            }
            describe(elementOf(component.getGenericType()));
        }
    }

    private static void describe(Schema<?> schema, RecordComponent component, Schema<?> form) {
        boolean nullable = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
        var inclusion = component.getAccessor().getAnnotation(JsonInclude.class);
        boolean always = inclusion != null
                ? inclusion.value() == JsonInclude.Include.ALWAYS
                : !component.getDeclaringRecord().isAnnotationPresent(JsonInclude.class);
        if (nullable && always) {
            schema.getProperties().put(component.getName(), orNull(form));
        }
        if ((!nullable || always) && !component.getAccessor().isAnnotationPresent(JsonAnyGetter.class)) {
            schema.addRequiredItem(component.getName());
        }
    }

    private static Schema<?> orNull(Schema<?> form) {
        if (form.get$ref() != null) {
            var either = new Schema<>();
            either.setDescription(form.getDescription());
            either.setAnyOf(List.of(new Schema<>().$ref(form.get$ref()), new Schema<>().types(Set.of("null"))));
            return either;
        }
        if (form.getTypes() != null) {
            var types = new LinkedHashSet<>(form.getTypes());
            types.add("null");
            form.setTypes(types);
        }
        return form;
    }

    private static Class<?> elementOf(Type type) {
        return switch (type) {
            case Class<?> plain -> plain;
            case ParameterizedType list when list.getActualTypeArguments()[0] instanceof Class<?> element -> element;
            default -> Object.class;
        };
    }
}
