package io.holdfast.web.openapi;

import static java.util.Objects.requireNonNull;

import io.swagger.v3.oas.annotations.Operation;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.stereotype.Component;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;
import tools.jackson.databind.json.JsonMapper;

/** The operations of the controllers, by id. Their files are read on first use, to keep the startup short. */
@Component
final class ApiOperations {

    private final SingletonSupplier<Map<String, Method>> methods;
    private final SingletonSupplier<Map<String, OperationText>> texts;

    ApiOperations(
            @Qualifier("requestMappingHandlerMapping") ObjectProvider<RequestMappingHandlerMapping> mapping,
            JsonMapper mapper) {
        methods = SingletonSupplier.of(() -> methodsOf(mapping.getObject()));
        texts = SingletonSupplier.of(() -> methods.obtain().keySet().stream()
                .collect(Collectors.toMap(Function.identity(), id -> OperationText.read(id, mapper))));
    }

    private static Map<String, Method> methodsOf(RequestMappingHandlerMapping mapping) {
        var methods = new HashMap<String, Method>();
        for (var handler : mapping.getHandlerMethods().values()) {
            var operation = handler.getMethodAnnotation(Operation.class);
            if (operation != null && !operation.operationId().isEmpty()) {
                methods.put(operation.operationId(), handler.getMethod());
            }
        }
        return methods;
    }

    Map<String, OperationText> texts() {
        return texts.obtain();
    }

    ResponseBodies bodies(String operation) {
        return ResponseBodies.of(requireNonNull(methods.obtain().get(operation)));
    }
}
