package io.holdfast.web.openapi;

import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Texts, problems and examples of one operation, from the resource {@code openapi/OPERATION.json}. All but the order and the
 * responses can be left out.
 *
 * @param order its position among the operations of its tag: common ones first, deletions last
 * @param traits how it differs from other operations with its HTTP method
 * @param responses the description of each successful status
 * @param problems the codes of its errors, besides those of all operations of its kind
 * @param headers the response headers, by name
 * @param requestTypes media types of the request body besides JSON, and their descriptions
 * @param responseTypes media types of the response with status 200 besides JSON, and their descriptions
 */
record OperationText(
        int order,
        Set<Trait> traits,
        Map<Integer, String> responses,
        List<String> problems,
        Map<String, SentHeader> headers,
        Map<String, String> requestTypes,
        Map<String, String> responseTypes,
        List<Sample> examples) {

    enum Trait {
        /** Changes nothing, although it is not a GET. */
        READ_ONLY,
        /** Does not go through the log, and so cannot be guarded by a fencing token. */
        UNFENCED,
        /** Is answered from local state, so it works without a majority. */
        LOCAL
    }

    /** A header of the responses with these statuses. */
    record SentHeader(String description, List<Integer> statuses) {}

    /**
     * A request and its response.
     *
     * @param step its position in the tutorial, which a test follows from the first to the last step; null for an example that
     *     needs more than a cluster
     * @param needs what an example without a step requires, such as "a Redis mirror"
     * @param title what the request does; query parameters that are not prefilled appear as {@code `name=value`}
     * @param request the request body; null if there is none
     */
    record Sample(
            @Nullable Integer step,
            @Nullable String needs,
            String title,
            @Nullable Object request,
            int status,
            Object response) {

        String name() {
            return step == null ? "example" : "step-%03d".formatted(step);
        }

        String summary() {
            return (step == null ? "" : step + ". ") + title + (needs == null ? "" : " (needs " + needs + ")");
        }
    }

    OperationText {
        traits = requireNonNullElse(traits, Set.of());
        problems = requireNonNullElse(problems, List.of());
        headers = requireNonNullElse(headers, Map.of());
        requestTypes = requireNonNullElse(requestTypes, Map.of());
        responseTypes = requireNonNullElse(responseTypes, Map.of());
        examples = requireNonNullElse(examples, List.of());
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    static OperationText read(String operation, JsonMapper mapper) {
        var name = "/openapi/" + operation + ".json";
        try (var file = OperationText.class.getResourceAsStream(name)) {
            if (file == null) {
                throw new IllegalStateException("the operation " + operation + " has no resource " + name);
            }
            return mapper.readValue(file, OperationText.class);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
