package io.holdfast.web.openapi;

import io.holdfast.web.Api;
import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.PathItem;
import io.swagger.v3.oas.models.Paths;
import io.swagger.v3.oas.models.parameters.Parameter;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Describes path and query parameters that many operations share once, under {@code components}, and refers to them. */
final class ApiParameters {

    private static final int USES_MIN = 3;

    /** The path variable that names a resource of a collection. */
    private record NameVariable(String collection, String name, String description, String example) {

        private boolean matches(String path, Parameter parameter) {
            return name.equals(parameter.getName()) && path.startsWith(Api.V1 + "/" + collection + "/{" + name + "}");
        }
    }

    private static final List<NameVariable> NAME_VARIABLES = List.of(
            new NameVariable("queues", "queue", "The queue", "jobs"),
            new NameVariable("topics", "topic", "The topic", "orders"),
            new NameVariable("caches", "cache", "The cache", "users"),
            new NameVariable("semaphores", "name", "The semaphore", "db"),
            new NameVariable("locks", "name", "The lock", "demo"),
            new NameVariable("elections", "name", "The election", "scheduler"));

    private final Components components;

    ApiParameters(Components components) {
        this.components = components;
    }

    /** Describes the variable that names the resource, unless the operation has its own description of it. */
    private static void describeName(String path, PathItem item) {
        item.readOperations().stream()
                .filter(operation -> operation.getParameters() != null)
                .flatMap(operation -> operation.getParameters().stream())
                .filter(parameter -> parameter.getDescription() == null)
                .forEach(parameter -> NAME_VARIABLES.stream()
                        .filter(variable -> variable.matches(path, parameter))
                        .forEach(variable ->
                                parameter.description(variable.description()).example(variable.example())));
    }

    void share(Paths paths) {
        paths.forEach(ApiParameters::describeName);
        var operations = paths.values().stream()
                .flatMap(path -> path.readOperations().stream())
                .filter(operation -> operation.getParameters() != null)
                .toList();
        var references = references(operations);
        operations.forEach(operation -> operation
                .getParameters()
                .replaceAll(parameter -> references.containsKey(parameter)
                        ? new Parameter().$ref("#/components/parameters/" + references.get(parameter))
                        : parameter));
    }

    /** Adds the shared parameters to the components, and returns their component names. */
    private Map<Parameter, String> references(List<Operation> operations) {
        var tags = new LinkedHashMap<Parameter, String>();
        var uses = new HashMap<Parameter, Integer>();
        for (var operation : operations) {
            for (var parameter : operation.getParameters()) {
                tags.putIfAbsent(parameter, operation.getTags().getFirst());
                uses.merge(parameter, 1, Integer::sum);
            }
        }
        tags.keySet().removeIf(parameter -> parameter.get$ref() != null || uses.getOrDefault(parameter, 0) < USES_MIN);
        var sameName = new HashMap<String, Integer>();
        tags.keySet().forEach(parameter -> sameName.merge(parameter.getName(), 1, Integer::sum));
        var references = new HashMap<Parameter, String>();
        tags.forEach((parameter, tag) -> {
            var name = sameName.getOrDefault(parameter.getName(), 0) == 1
                    ? parameter.getName()
                    : tag + "." + parameter.getName();
            if (!components.getParameters().containsKey(name)) {
                components.addParameters(name, parameter);
                references.put(parameter, name);
            }
        });
        return references;
    }
}
