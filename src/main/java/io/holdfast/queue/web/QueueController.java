package io.holdfast.queue.web;

import io.holdfast.core.Command;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.catalog.QueueCatalogCommand.Delete;
import io.holdfast.queue.catalog.QueueCatalogResult;
import io.holdfast.queue.catalog.QueueCatalogResult.Defined;
import io.holdfast.queue.catalog.QueueCatalogResult.Deleted;
import io.holdfast.queue.catalog.QueueCatalogResult.Refused;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.QueueProblems;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.queue.web.QueueResponses.DeletedView;
import io.holdfast.queue.web.QueueResponses.QueueView;
import io.holdfast.web.Api;
import io.holdfast.web.CatalogQuotas;
import io.holdfast.web.JsonMergePatch;
import io.holdfast.web.Precondition;
import io.holdfast.web.Preferences;
import io.holdfast.web.RequestInput;
import io.holdfast.web.ResourcePath;
import io.holdfast.web.Results;
import io.holdfast.web.json.SettingsPatches;
import io.holdfast.web.routing.CoordinationMutation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PatchMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * Creates, reads, changes and deletes queues. Changes go to the leader of the coordination group, unlike requests for
 * paths below a queue.
 */
@RestController
@RequestMapping(path = Api.V1 + "/queues", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Queues")
class QueueController {

    private static final Refused VERSION_DIFFERS = new Refused(QueueCatalogResult.Reason.VERSION_DIFFERS);

    private final ShardRouter shardRouter;
    private final QueueDefinitionKind definitions;
    private final SettingsPatches patches;

    QueueController(ShardRouter shardRouter, QueueDefinitionKind definitions, SettingsPatches patches) {
        this.shardRouter = shardRouter;
        this.definitions = definitions;
        this.patches = patches;
    }

    @PutMapping(path = "/{queue}", consumes = MediaType.APPLICATION_JSON_VALUE)
    @Operation(operationId = "defineQueue", summary = "Create or update a queue", description = """
            Replaces all settings: those that are left out get their defaults. Only `shards` keeps its value if it \
            is left out, and cannot change. With `If-None-Match: *` the request only creates; with `If-Match` and \
            the ETag of an earlier response it only updates that version. All shards get the settings before the \
            response, except those in `pendingShards`, which could not be reached: they get them later, and a new \
            shard accepts no messages until then. With `If-None-Match: *` and `Prefer: declare`, an existing queue \
            gets the patterns that it lacks and keeps its other settings; the request is refused if the queue could \
            lose or reorder messages that the declared one would not.""")
    ResponseEntity<QueueView> define(
            @Parameter(description = "Any text of 1 to 255 bytes, percent-encoded", example = "jobs") @PathVariable
                    String queue,
            @Parameter(description = "The ETag that the queue must have")
                    @RequestHeader(name = HttpHeaders.IF_MATCH, required = false)
                    @Nullable
                    String ifMatch,
            @Parameter(description = "* if the queue must not exist")
                    @RequestHeader(name = HttpHeaders.IF_NONE_MATCH, required = false)
                    @Nullable
                    String ifNoneMatch,
            @RequestBody DefineQueueRequest body,
            HttpServletRequest request,
            CoordinationMutation mutation) {
        var name = name(queue);
        mutation.addToFingerprint(ifMatch + "/" + ifNoneMatch);
        long ifVersion = ifVersion(name, ifMatch, ifNoneMatch);
        var settings = definitions.parse(body, shardRouter.known(name));
        var command = definitions.command(name, settings, ifVersion);
        return switch (mutation.submit(command, QueueCatalogResult.class)) {
            case Defined defined ->
                defined(new QueueDefinition(name, settings, defined.birth(), defined.version(), null), defined);
            case Refused refused
            when refused.equals(VERSION_DIFFERS) && Preferences.declares(request) ->
                declare(name, new DeclaredQueue(body, settings), mutation);
            case Refused(var reason) -> throw mutation.refuse(QueueProblems.refused(name, reason));
            case Deleted deleted -> throw Results.unexpected(deleted);
        };
    }

    /** Applies a declaration to a queue that exists. */
    private ResponseEntity<QueueView> declare(
            QueueName name, DeclaredQueue declaration, CoordinationMutation mutation) {
        var queue = shardRouter.current(name);
        if (declaration.extendedPatterns(queue) != null) {
            return changed(
                    name,
                    mutation.compareAndSet(
                            () -> addingPatterns(name, declaration), QueueCatalogResult.class, VERSION_DIFFERS),
                    mutation);
        }
        // Another request may have added the patterns, and not have configured the shard yet.
        var pending = declaration.named().topic() == null ? null : shardRouter.configure(queue);
        return ResponseEntity.ok().eTag(etag(queue)).body(QueueView.of(queue, pending));
    }

    private Command addingPatterns(QueueName name, DeclaredQueue declaration) {
        var current = shardRouter.current(name);
        var patterns = declaration.extendedPatterns(current);
        return patching(current, patterns == null ? Map.of() : Map.of("match", patterns), current.version());
    }

    @PatchMapping(
            path = "/{queue}",
            consumes = {MediaType.APPLICATION_JSON_VALUE, JsonMergePatch.MEDIA_TYPE})
    @Operation(operationId = "patchQueue", summary = "Change some settings of a queue", description = """
            Applies a JSON merge patch (RFC 7396) with the fields of `PUT`: omitted settings keep their values, and \
            null restores a default. Concurrent patches of different settings all take effect. \
            A rate is merged field by field, and `match` is replaced. A default that follows from other settings, \
            such as `burst`, follows their change.""")
    @io.swagger.v3.oas.annotations.parameters.RequestBody(
            content = @Content(schema = @Schema(implementation = SettingsPatches.Body.class)))
    ResponseEntity<QueueView> patch(
            @PathVariable String queue,
            @Parameter(description = "The ETag to patch; by default the current settings")
                    @RequestHeader(name = HttpHeaders.IF_MATCH, required = false)
                    @Nullable
                    String ifMatch,
            @RequestBody Map<String, Object> body,
            CoordinationMutation mutation) {
        var name = name(queue);
        mutation.addToFingerprint(String.valueOf(ifMatch));
        long required = Precondition.of(ifMatch, null);
        boolean isConditional = required > Command.NO_VERSION;
        var result = mutation.compareAndSet(
                () -> {
                    var current = shardRouter.current(name);
                    return patching(current, body, isConditional ? required : current.version());
                },
                QueueCatalogResult.class,
                isConditional ? null : VERSION_DIFFERS);
        return changed(name, result, mutation);
    }

    private Command patching(QueueDefinition current, Map<String, Object> patch, long ifVersion) {
        var patched = patches.apply(definitions, QueueDefinitionKind.request(current.settings()), patch);
        return definitions.command(current.queue(), definitions.parse(patched, current), ifVersion);
    }

    private ResponseEntity<QueueView> changed(
            QueueName name, QueueCatalogResult result, CoordinationMutation mutation) {
        return switch (result) {
            // The result may be a replay, so only the catalog knows which settings belong to a version.
            case Defined defined -> defined(shardRouter.current(name), defined);
            case Refused(var reason) -> throw mutation.refuse(QueueProblems.refused(name, reason));
            case Deleted deleted -> throw Results.unexpected(deleted);
        };
    }

    private ResponseEntity<QueueView> defined(QueueDefinition queue, Defined defined) {
        var pending = shardRouter.configure(queue);
        if (isDeleted(queue, shardRouter.known(queue.queue())) && isDeleted(queue, shardRouter.find(queue.queue()))) {
            // The queue was deleted meanwhile, or before this retry. Its shards must not get messages.
            shardRouter.drop(
                    queue.queue(),
                    new Deleted(
                            queue.birth(),
                            queue.settings().shards(),
                            queue.settings().topic()));
        }
        var answer = defined.created()
                ? ResponseEntity.created(ResourcePath.of("queues", queue.queue()))
                : ResponseEntity.ok();
        return answer.eTag(etag(queue)).body(QueueView.of(queue, pending));
    }

    private static boolean isDeleted(QueueDefinition queue, @Nullable QueueDefinition current) {
        return current == null || current.birth() != queue.birth();
    }

    /** The required version. For {@code If-Match: *} on a missing queue, returns a version that never matches. */
    private long ifVersion(QueueName queue, @Nullable String ifMatch, @Nullable String ifNoneMatch) {
        long version = Precondition.of(ifMatch, ifNoneMatch);
        if (version != Command.SOME_VERSION) {
            return version;
        }
        var known = shardRouter.known(queue);
        return known == null ? Long.MAX_VALUE : known.version();
    }

    @DeleteMapping("/{queue}")
    @Operation(operationId = "deleteQueue", summary = "Delete a queue and its messages", description = """
            Messages are deleted whether they are ready, delayed, in flight or dead. A queue that is created later \
            under the same name is a new queue and starts empty.""")
    DeletedView delete(
            @PathVariable String queue,
            @Parameter(description = "The ETag that the queue must have")
                    @RequestHeader(name = HttpHeaders.IF_MATCH, required = false)
                    @Nullable
                    String ifMatch,
            CoordinationMutation mutation) {
        var name = name(queue);
        mutation.addToFingerprint(String.valueOf(ifMatch));
        var command = new Delete(
                name,
                CatalogQuotas.versionToDelete(
                        "queue", name.value(), ifVersion(name, ifMatch, null), () -> shardRouter.find(name)));
        return switch (mutation.submit(command, QueueCatalogResult.class)) {
            case Deleted deleted -> {
                shardRouter.drop(name, deleted);
                yield new DeletedView(queue, "DELETED");
            }
            case Refused(var reason) -> throw mutation.refuse(QueueProblems.refused(name, reason));
            case Defined defined -> throw Results.unexpected(defined);
        };
    }

    @GetMapping("/{queue}")
    @Operation(operationId = "getQueue", summary = "Get the settings of a queue", description = """
            Linearizable on every node. For its messages and counters see `stats`.""")
    ResponseEntity<QueueView> get(@PathVariable String queue) {
        var found = shardRouter.current(name(queue));
        return ResponseEntity.ok().eTag(etag(found)).body(QueueView.of(found, null));
    }

    private static String etag(QueueDefinition queue) {
        return "\"" + queue.version() + "\"";
    }

    private static QueueName name(String queue) {
        return RequestInput.name(QueueName::new, queue);
    }
}
