package io.holdfast.web.openapi;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElseGet;

import io.holdfast.web.SessionResources;
import io.holdfast.web.openapi.OperationText.Trait;
import io.holdfast.web.routing.AnyNodeCollection;
import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.PathItem.HttpMethod;
import io.swagger.v3.oas.models.examples.Example;
import io.swagger.v3.oas.models.info.Info;
import io.swagger.v3.oas.models.info.License;
import io.swagger.v3.oas.models.media.ArraySchema;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.media.StringSchema;
import io.swagger.v3.oas.models.parameters.Parameter;
import io.swagger.v3.oas.models.responses.ApiResponse;
import io.swagger.v3.oas.models.responses.ApiResponses;
import io.swagger.v3.oas.models.security.SecurityRequirement;
import io.swagger.v3.oas.models.security.SecurityScheme;
import io.swagger.v3.oas.models.servers.Server;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springdoc.core.customizers.OpenApiCustomizer;

/** Completes the OpenAPI document that springdoc generates: description, headers, examples, and errors by code. */
final class OpenApiCustomization implements OpenApiCustomizer {

    private static final String KEY = "key";
    private static final String JSON = "application/json";
    private static final int OK = 200;

    /** Successful statuses whose responses have no body. */
    private static final Set<Integer> WITHOUT_BODY = Set.of(204, 304);

    private static final String DESCRIPTION = """
            Locks, semaphores, elections, groups, sessions, work queues, topics, schedules and caches, \
            replicated by Raft.

            * **Routing.** Send requests to any node. Reads are linearizable on every node. A mutation that reaches a node \
            other than the leader gets 307 with the leader's address, or is forwarded if it comes from curl, or has credentials or \
            `Holdfast-Routing: forward`. Every node handles queue messages and cache entries without a redirect.
            * **Retries.** Every mutation has an `Idempotency-Key`, generated if you send none. Repeated with the same key, it \
            takes effect once and gets the same response.
            * **Authentication** is by `Authorization: Bearer` and an API key or token, if the cluster requires it. Only the \
            principal that opened a session can use it.
            * **Durations** are written `500ms`, `30s`, `2m`, `1h` or ISO-8601 in requests, and are whole milliseconds in \
            responses. Tokens, terms, tickets and versions are strings, because they have 64 bits.
            * **Problems** are `application/problem+json` with a stable `code`.
            * **Health** is reported by Spring Boot Actuator. `GET /actuator/health` shows the node's Raft groups \
            and peers, `/readyz` whether it can serve requests, and `/livez` whether its process works.
            * **Examples** are numbered across all operations and can be followed in order; replace sessions, \
            tokens, tickets, ids and receipts by those that you received.""";

    private final ApiOrder order;
    private final ApiOperations operations;
    private final List<SessionResources> contents;
    private final List<AnyNodeCollection> anyNodeCollections;

    OpenApiCustomization(
            ApiOrder order,
            ApiOperations operations,
            List<SessionResources> contents,
            List<AnyNodeCollection> anyNodeCollections) {
        this.order = order;
        this.operations = operations;
        this.contents = contents;
        this.anyNodeCollections = anyNodeCollections;
    }

    /** Operations outside the API, such as Actuator's, remain as springdoc has generated them. */
    @Override
    public void customise(OpenAPI api) {
        var others = new LinkedHashMap<>(api.getPaths());
        others.keySet().removeIf(path -> path.startsWith("/api/"));
        api.getPaths().keySet().removeAll(others.keySet());
        completeApi(api);
        api.getPaths().putAll(others);
    }

    private void completeApi(OpenAPI api) {
        var texts = operations.texts();
        api.info(new Info()
                        .title("Holdfast")
                        .version("1")
                        .description(DESCRIPTION + ApiSteps.list(api, texts))
                        .license(new License().name("Apache License 2.0").identifier("Apache-2.0")))
                .servers(List.of(new Server().url("/").description("This node")))
                .tags(ApiOrder.tags());
        var components = withAllMaps(requireNonNullElseGet(api.getComponents(), Components::new));
        api.components(components);
        components.addSecuritySchemes(
                KEY,
                new SecurityScheme()
                        .type(SecurityScheme.Type.HTTP)
                        .scheme("bearer")
                        .description(
                                "An API key, or a token of the configured issuer; not needed while authentication is"
                                        + " off"));
        api.addSecurityItem(new SecurityRequirement().addList(KEY));
        order.sort(api);
        var parts = new Parts(components, new ProblemCatalog(), texts);
        api.getPaths()
                .forEach((path, item) -> item.readOperationsMap()
                        .forEach((method, operation) -> complete(parts, path, method, operation)));
        describeContents(components);
        parts.problems().share(api.getPaths());
        new ApiParameters(components).share(api.getPaths());
        var event = components.getSchemas().get("Event");
        if (event != null) {
            ProblemFields.addToEvent(event);
        }
        ApiOrder.sort(components);
    }

    /** Swagger's model creates a map with its first entry, and a document of selected paths may have none. */
    private static Components withAllMaps(Components components) {
        return components
                .schemas(requireNonNullElseGet(components.getSchemas(), HashMap::new))
                .parameters(requireNonNullElseGet(components.getParameters(), HashMap::new))
                .responses(requireNonNullElseGet(components.getResponses(), HashMap::new))
                .examples(requireNonNullElseGet(components.getExamples(), HashMap::new));
    }

    /** Helpers for the parts that all operations share, and the texts of each. */
    private record Parts(
            ApiSchemas schemas, ApiHeaders headers, ApiProblems problems, Map<String, OperationText> texts) {

        Parts(Components components, ProblemCatalog catalog, Map<String, OperationText> texts) {
            var headers = new ApiHeaders(components);
            this(new ApiSchemas(components), headers, new ApiProblems(components, headers, catalog), texts);
        }

        OperationText text(Operation operation) {
            return requireNonNull(texts.get(operation.getOperationId()));
        }
    }

    /** Adds the fields of a session that list its resources; other packages contribute them. */
    private void describeContents(Components components) {
        var session = components.getSchemas().get("Session");
        if (session == null) {
            return;
        }
        for (var kind : contents) {
            session.addProperty(kind.name(), new ArraySchema().items(new ApiSchemas(components).of(kind.type())));
        }
    }

    private void complete(Parts parts, String path, HttpMethod method, Operation operation) {
        var bodies = operations.bodies(operation.getOperationId());
        var text = parts.text(operation);
        boolean keyed = method != HttpMethod.GET;
        boolean anyNode = anyNodeCollections.stream().anyMatch(collection -> collection.covers(path));
        var responses = new ApiResponses();
        text.responses().forEach((status, description) -> {
            var response = new ApiResponse().description(description);
            parts.headers().onSuccess(response, keyed, status);
            if (!WITHOUT_BODY.contains(status)) {
                var content = new Content();
                if (!bodies.types().isEmpty()) {
                    content.addMediaType(JSON, new MediaType().schema(schema(parts.schemas(), bodies)));
                }
                response.content(content);
            }
            responses.addApiResponse(Integer.toString(status), response);
        });
        text.responseTypes()
                .forEach((type, description) ->
                        response(responses, OK).getContent().addMediaType(type, any(description)));
        text.requestTypes()
                .forEach((type, description) ->
                        operation.getRequestBody().getContent().addMediaType(type, any(description)));
        if (keyed && !text.has(Trait.READ_ONLY)) {
            parts.headers().onMutation(operation, text, anyNode);
        }
        parts.problems().add(responses, text, keyed, anyNode);
        text.headers()
                .forEach((name, header) -> header.statuses()
                        .forEach(status ->
                                parts.headers().add(response(responses, status), name, header.description())));
        operation.responses(responses);
        if (operation.getParameters() != null) {
            operation.getParameters().forEach(OpenApiCustomization::straighten);
        }
        text.examples().forEach(example -> add(operation, example));
    }

    private static ApiResponse response(ApiResponses responses, int status) {
        return requireNonNull(responses.get(Integer.toString(status)), () -> "no response has the status " + status);
    }

    private static Schema<?> schema(ApiSchemas schemas, ResponseBodies bodies) {
        return bodies.schema().isEmpty()
                ? schemas.of(bodies.types().getFirst())
                : schemas.joined(bodies.schema(), bodies.types());
    }

    private static MediaType any(String description) {
        return new MediaType().schema(new StringSchema().format("binary").description(description));
    }

    private static void add(Operation operation, OperationText.Sample sample) {
        var request = operation.getRequestBody() == null
                ? null
                : operation.getRequestBody().getContent().get(JSON);
        if (request != null && sample.request() != null) {
            request.addExamples(sample.name(), example(sample, sample.request()));
        }
        var response = operation.getResponses().get(Integer.toString(sample.status()));
        if (response == null) {
            throw new IllegalStateException(operation.getOperationId() + " never answers " + sample.status());
        }
        response.getContent().values().stream()
                .findFirst()
                .ifPresent(body -> body.addExamples(sample.name(), example(sample, sample.response())));
    }

    private static Example example(OperationText.Sample sample, Object body) {
        return new Example().summary(sample.summary()).value(body);
    }

    /**
     * Corrects what springdoc derives: headers that only an annotation describes are text, examples of tickets are
     * strings, not numbers, and an optional parameter is not nullable.
     */
    private static void straighten(Parameter parameter) {
        if (parameter.get$ref() != null) {
            return;
        }
        if (parameter.getSchema() == null) {
            parameter.setSchema(new StringSchema());
        }
        if (parameter.getSchema().getTypes() instanceof Set<?> types) {
            types.remove("null");
            if (types.contains("string") && parameter.getExample() != null) {
                parameter.setExample(parameter.getExample().toString());
            }
        }
    }
}
