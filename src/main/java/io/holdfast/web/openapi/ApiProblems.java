package io.holdfast.web.openapi;

import static java.util.Objects.requireNonNull;

import io.holdfast.web.Api;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemType;
import io.holdfast.web.openapi.OperationText.Trait;
import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.Paths;
import io.swagger.v3.oas.models.examples.Example;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.IntegerSchema;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.media.ObjectSchema;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.media.StringSchema;
import io.swagger.v3.oas.models.responses.ApiResponse;
import io.swagger.v3.oas.models.responses.ApiResponses;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.springframework.http.HttpHeaders;

/**
 * Adds error responses to the OpenAPI document: for each status the possible codes, each with one example that all operations
 * share.
 */
final class ApiProblems {

    static final String SCHEMA = "Problem";

    private static final String PROBLEM_JSON = "application/problem+json";
    private static final String SOMEWHERE = Api.V1 + "/...";

    /** Errors that any operation can return. */
    private static final List<ProblemType> ANY = List.of(
            ProblemType.BAD_REQUEST,
            ProblemType.UNAUTHENTICATED,
            ProblemType.FORBIDDEN,
            ProblemType.NOT_ACCEPTABLE,
            ProblemType.RATE_LIMIT,
            ProblemType.WAIT_LIMIT,
            ProblemType.INTERNAL);

    /** Additional errors that any mutation can return. */
    private static final List<ProblemType> MUTATION = List.of(
            ProblemType.NOT_LEADER,
            ProblemType.GUARD_FAILED,
            ProblemType.BODY_TOO_LARGE,
            ProblemType.KEY_REUSED,
            ProblemType.OVERLOADED,
            ProblemType.MEMORY_FULL,
            ProblemType.DISK_FULL,
            ProblemType.UPGRADE_UNFINISHED,
            ProblemType.OUTCOME_UNKNOWN);

    /** A released component that only one operation uses. Generated types refer to its name. */
    private static final String RELEASED = "422.idempotency-key-reused.deduplication-id-reused";

    /** The retryable statuses. */
    private static final Set<Integer> RETRIED = Set.of(
            ProblemType.OVERLOADED.status(),
            ProblemType.NO_LEADER.status(),
            ProblemType.OUTCOME_UNKNOWN.status(),
            ProblemType.DISK_FULL.status());

    private final Components components;
    private final ApiHeaders headers;
    private final ProblemCatalog catalog;

    ApiProblems(Components components, ApiHeaders headers, ProblemCatalog catalog) {
        this.components = components;
        this.headers = headers;
        this.catalog = catalog;
        components.addSchemas(SCHEMA, schema());
    }

    private static Schema<?> schema() {
        var schema = new ObjectSchema();
        schema.description("An error (RFC 9457), identified by its `code`. Some have more fields.");
        schema.addProperty(
                "type",
                new StringSchema().description("The problem type URI: `urn:holdfast:problem:` followed by the code"));
        schema.addProperty("title", new StringSchema().description("A short summary of the problem type"));
        schema.addProperty("status", new IntegerSchema().description("The HTTP status"));
        schema.addProperty("detail", new StringSchema().description("The cause of the error and its remedy"));
        schema.addProperty(
                "code", new StringSchema().description("Identifies the kind of problem; stable across versions"));
        schema.addProperty("instance", new StringSchema().description("The path of the request"));
        schema.setRequired(List.of("type", "title", "status", "detail", "code", "instance"));
        ProblemFields.addToProblem(schema);
        return schema;
    }

    /**
     * Adds the errors of an operation.
     *
     * @param keyed whether requests have an idempotency key
     * @param anyNode whether any node handles a mutation without a redirect
     */
    void add(ApiResponses responses, OperationText text, boolean keyed, boolean anyNode) {
        boolean mutation = keyed && !text.has(Trait.READ_ONLY);
        var types = new ArrayList<>(ANY);
        if (!text.has(Trait.LOCAL)) {
            types.add(ProblemType.NO_LEADER);
        }
        if (mutation) {
            types.addAll(MUTATION);
            if (anyNode) {
                types.remove(ProblemType.NOT_LEADER);
                types.add(ProblemType.FENCE_LIMIT);
            }
        }
        text.problems().stream().map(catalog::get).forEach(types::add);
        var byStatus = types.stream()
                .distinct()
                .collect(Collectors.groupingBy(ProblemType::status, TreeMap::new, Collectors.toList()));
        byStatus.forEach(
                (status, all) -> responses.addApiResponse(Integer.toString(status), response(status, all, keyed)));
    }

    private ApiResponse response(int status, List<ProblemType> types, boolean keyed) {
        var body = new MediaType().schema(new Schema<>().$ref(SCHEMA));
        types.forEach(type -> body.addExamples(type.code(), example(type)));
        var description = types.stream()
                .map(type -> type.title() + ": `" + type.code() + "`")
                .collect(Collectors.joining("; "));
        var response = new ApiResponse().description(description);
        headers.onAny(response, keyed);
        if (keyed) { // these responses are shared with the operations on messages
            headers.add(response, Api.QUEUE_LEADER, "The leader of the queue, if it has one shard");
        }
        if (status == ProblemType.NOT_LEADER.status()) {
            headers.add(response, HttpHeaders.LOCATION, "The URL of this request on the leader");
        }
        if (status == ProblemType.UNAUTHENTICATED.status()) {
            headers.add(response, HttpHeaders.WWW_AUTHENTICATE, "How to authenticate");
        }
        if (status == ProblemType.UNSUPPORTED_MEDIA_TYPE.status()) {
            headers.add(response, HttpHeaders.ACCEPT, "The content types that are accepted");
        }
        if (RETRIED.contains(status)) {
            headers.add(response, HttpHeaders.RETRY_AFTER, "Seconds to wait before retrying");
        }
        return response.content(new Content().addMediaType(PROBLEM_JSON, body));
    }

    /** Moves error responses that several operations share to {@code components}, and refers to them. */
    void share(Paths paths) {
        var all = paths.values().stream()
                .flatMap(path -> path.readOperations().stream())
                .map(Operation::getResponses)
                .toList();
        var uses = all.stream()
                .flatMap(responses -> responses.values().stream())
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
        all.forEach(responses -> responses.replaceAll((status, response) -> isRefusal(response)
                        && (requireNonNull(uses.get(response)) > 1
                                || name(status, response).equals(RELEASED))
                ? refer(status, response)
                : response));
    }

    private static boolean isRefusal(ApiResponse response) {
        return response.getContent() != null && response.getContent().containsKey(PROBLEM_JSON);
    }

    /** Names the shared response by its status and codes. */
    private static String name(String status, ApiResponse response) {
        var codes = requireNonNull(response.getContent().get(PROBLEM_JSON))
                .getExamples()
                .keySet();
        return status + "." + String.join(".", codes)
                + (response.getHeaders().containsKey(Api.IDEMPOTENCY_KEY) ? "" : ".read");
    }

    private ApiResponse refer(String status, ApiResponse response) {
        var name = name(status, response);
        components.addResponses(name, response);
        return new ApiResponse().$ref("#/components/responses/" + name);
    }

    private Example example(ProblemType type) {
        if (!components.getExamples().containsKey(type.code())) {
            var problem = Problem.of(type, type.title() + ". The detail field describes the cause and the remedy.");
            components.addExamples(
                    type.code(), new Example().summary(type.title()).value(problem.body(SOMEWHERE)));
        }
        return new Example().$ref("#/components/examples/" + type.code());
    }
}
