package io.holdfast.web.openapi;

import static java.util.Objects.requireNonNull;

import io.swagger.v3.oas.annotations.media.Schema;
import java.lang.reflect.Method;
import java.util.List;
import org.springframework.core.ResolvableType;
import org.springframework.http.ResponseEntity;

/**
 * The JSON bodies of the successful responses of an operation.
 *
 * @param types their records; none if the responses have no body, or no JSON
 * @param schema the name of the schema that combines several records, because generated clients have one type for all
 *     successful responses of an operation; otherwise empty
 */
record ResponseBodies(List<Class<?>> types, String schema) {

    /** Reads the return type of a controller's method. A sealed interface stands for the records that it permits. */
    static ResponseBodies of(Method method) {
        var declared = method.getAnnotation(ResponseSchema.class);
        if (declared != null) {
            return new ResponseBodies(List.of(declared.value()), declared.name());
        }
        var returned = ResolvableType.forMethodReturnType(method);
        var body = (returned.toClass() == ResponseEntity.class ? returned.getGeneric() : returned).toClass();
        if (body.isSealed()) {
            var name = requireNonNull(body.getAnnotation(Schema.class)).name();
            return new ResponseBodies(List.of(body.getPermittedSubclasses()), name);
        }
        if (body == void.class || body == Void.class) {
            return new ResponseBodies(List.of(), "");
        }
        if (!body.isRecord()) {
            throw new IllegalStateException(method + " must return a record, or have a @ResponseSchema");
        }
        return new ResponseBodies(List.of(body), "");
    }
}
