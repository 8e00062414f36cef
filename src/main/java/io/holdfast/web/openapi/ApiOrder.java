package io.holdfast.web.openapi;

import static java.util.Objects.requireNonNull;

import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.PathItem;
import io.swagger.v3.oas.models.Paths;
import io.swagger.v3.oas.models.tags.Tag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.stereotype.Component;

/** The order of operations in the OpenAPI document: common ones first, deletions last. */
@Component
final class ApiOrder {

    private static final List<Tag> TAGS = List.of(
            tag("Locks", "Shared and exclusive locks with fencing tokens and wait queues"),
            tag(
                    "Queues",
                    "Work queues: at-least-once delivery, in order within a message group, with fencing receipts"),
            tag("Caches", "Caches with versions, tags and fill leases, kept coherent by a MESI protocol"),
            tag("Topics", "Messages for all matching subscriptions; subscribe and publish under Queues"),
            tag("Schedules", "Recurring messages, each enqueued exactly once"),
            tag("Semaphores", "Counting semaphores with fencing tokens and wait queues"),
            tag("Elections", "Leader elections with terms"),
            tag("Groups", "Group membership that lasts as long as the member's session"),
            tag("Sessions", "Leases that clients renew, and that own locks, permits and memberships"),
            tag("Events", "The feed of changes"),
            tag("Cluster", "The nodes and their leaders"),
            tag("Keys", "API keys and their permissions"));

    private final ApiOperations operations;

    ApiOrder(ApiOperations operations) {
        this.operations = operations;
    }

    private static Tag tag(String name, String description) {
        return new Tag().name(name).description(description);
    }

    static List<Tag> tags() {
        return TAGS;
    }

    /** The ids of all operations in order; the order applies within a tag. */
    List<String> operations() {
        return operations.texts().keySet().stream()
                .sorted(Comparator.comparingInt(this::order))
                .toList();
    }

    private int order(String operation) {
        return requireNonNull(operations.texts().get(operation)).order();
    }

    void sort(OpenAPI api) {
        var paths = new ArrayList<>(api.getPaths().entrySet());
        paths.sort(Comparator.comparingInt((Map.Entry<String, PathItem> path) -> place(path.getValue()))
                .thenComparing(Map.Entry::getKey));
        var sorted = new Paths();
        paths.forEach(path -> sorted.addPathItem(path.getKey(), path.getValue()));
        api.paths(sorted);
    }

    /** A path has the position of the first of its operations. */
    private int place(PathItem path) {
        return path.readOperations().stream().mapToInt(this::place).min().orElse(0);
    }

    private int place(Operation operation) {
        var tags = TAGS.stream().map(Tag::getName).toList();
        var ids = operations();
        return tags.indexOf(operation.getTags().getFirst()) * ids.size() + ids.indexOf(operation.getOperationId());
    }

    /** Components are looked up by name, so they are sorted alphabetically. */
    static void sort(Components components) {
        components.setSchemas(new TreeMap<>(components.getSchemas()));
        components.setParameters(new TreeMap<>(components.getParameters()));
        components.setResponses(new TreeMap<>(components.getResponses()));
        components.setExamples(new TreeMap<>(components.getExamples()));
    }
}
