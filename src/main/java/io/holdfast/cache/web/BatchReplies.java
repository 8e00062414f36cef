package io.holdfast.cache.web;

import io.holdfast.cache.CacheCommand.Item;
import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheCommand.Removal;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cache.service.BatchOperations;
import io.holdfast.cache.service.BatchOperations.ItemChange;
import io.holdfast.cache.service.BatchReader;
import io.holdfast.cache.service.BatchReader.ItemRead;
import io.holdfast.cache.service.CacheProblems;
import io.holdfast.cache.service.CacheRouter;
import io.holdfast.cache.service.ClientLeaseOperations;
import io.holdfast.cache.web.BatchController.DeleteItem;
import io.holdfast.cache.web.BatchController.GetRequest;
import io.holdfast.cache.web.BatchController.PutItem;
import io.holdfast.cache.web.CacheResponses.ItemView;
import io.holdfast.cache.web.CacheResponses.ItemsView;
import io.holdfast.web.Precondition;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.json.ResponseContent;
import io.holdfast.web.routing.DataGroupMutation;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/** Parses the items of batch requests, and converts their results to JSON records. */
@Component
final class BatchReplies {

    private static final int OK = 200;
    private static final int CREATED = 201;
    private static final int NO_CONTENT = 204;
    private static final int TOO_LARGE = 413;

    private final CacheRouter cacheRouter;
    private final BatchReader reader;
    private final BatchOperations operations;
    private final JsonMapper mapper;
    private final JsonValues values;

    BatchReplies(CacheRouter cacheRouter, BatchReader reader, BatchOperations operations, JsonMapper mapper) {
        this.cacheRouter = cacheRouter;
        this.reader = reader;
        this.operations = operations;
        this.mapper = mapper;
        this.values = new JsonValues(mapper);
    }

    /** Reads entries. Each counts as a separate read in the metrics. */
    ResponseContent get(CacheDefinition cache, GetRequest request) {
        var all = BatchItems.of(checked("keys", request.keys()), key -> key, key -> CacheRouter.key(cache, key));
        boolean isBase64 = Boolean.TRUE.equals(request.base64());
        var holder = request.client() == null && request.lease() == null
                ? null
                : ClientLeaseOperations.holder(
                        RequestInput.required("client", request.client()),
                        RequestInput.required("lease", request.lease()));
        List<ItemRead> reads = all.valid().isEmpty() ? List.of() : reader.read(cache, all.valid(), holder);
        long reservedBytes = BatchReader.responseBytes(reads);
        var items = all.merge(reads.stream().map(read -> view(read, isBase64)).toList());
        return ResponseContent.json(mapper, new ItemsView(items), reservedBytes);
    }

    private ItemView view(ItemRead read, boolean isBase64) {
        return switch (read) {
            case ItemRead.Found found -> values.view(found, isBase64);
            case ItemRead.Missing missing -> missing(missing);
            case ItemRead.Omitted(var key, long version) -> ItemView.of(key, TOO_LARGE, "body-too-large", version);
        };
    }

    private static ItemView missing(ItemRead.Missing missing) {
        return switch (missing.state()) {
            case UNREACHED -> ItemView.missing(missing.key(), CacheProblems.STORE_UNREACHABLE, 0);
            case NEGATIVE -> ItemView.missing(missing.key(), CacheProblems.ENTRY_ABSENT, missing.copyMillis());
            default -> ItemView.missing(missing.key(), CacheProblems.ENTRY_UNKNOWN, missing.copyMillis());
        };
    }

    private static <T> List<T> checked(String field, @Nullable List<T> list) {
        var checked = RequestInput.elements(field, list);
        if (checked.isEmpty() || checked.size() > CacheLimits.BATCH_MAX) {
            throw ProblemException.badRequest(
                    "\"" + field + "\" must have 1 to " + CacheLimits.BATCH_MAX + " elements, not " + checked.size());
        }
        return checked;
    }

    List<ItemView> put(
            CacheDefinition cache, @Nullable List<PutItem> items, boolean atomic, DataGroupMutation mutation) {
        var all = BatchItems.distinct(
                checked("items", items),
                PutItem::key,
                item -> new Item(
                        CacheRouter.key(cache, RequestInput.required("key", item.key()))
                                .key(),
                        newEntry(cache, item),
                        Precondition.of(item.ifMatch(), item.ifNoneMatch())));
        return all.answer(
                atomic,
                Item::key,
                drafts -> operations.write(cache, drafts, atomic, mutation).stream()
                        .map(BatchReplies::written)
                        .toList());
    }

    private NewEntry newEntry(CacheDefinition cache, PutItem item) {
        boolean negative = Boolean.TRUE.equals(item.absent());
        var lifetime = new EntryLifetime(
                EntryLifetime.window("ttl", item.ttl()),
                EntryLifetime.window("staleWhileRevalidate", item.staleWhileRevalidate()),
                EntryLifetime.window("staleIfError", item.staleIfError()));
        var freshness = WriteOptions.freshness(cache, negative, lifetime);
        List<String> tags =
                item.tags() == null ? List.of() : EntryTags.read(RequestInput.elements("tags", item.tags()));
        if (negative && item.value() != null && !item.value().isNull()) {
            throw ProblemException.badRequest(
                    "\"absent\" creates a negative entry, which has no value; omit it or \"value\"");
        }
        var content = negative ? null : values.read(item);
        var entry = RequestInput.valid(() -> new NewEntry(content, freshness, tags));
        cacheRouter.requireToFit(cache, RequestInput.required("key", item.key()), entry);
        return entry;
    }

    List<ItemView> delete(
            CacheDefinition cache, @Nullable List<DeleteItem> items, boolean atomic, DataGroupMutation mutation) {
        var all = BatchItems.distinct(
                checked("items", items),
                DeleteItem::key,
                item -> new Removal(
                        CacheRouter.key(cache, RequestInput.required("key", item.key()))
                                .key(),
                        Precondition.of(item.ifMatch(), null)));
        return all.answer(
                atomic,
                Removal::key,
                removals -> operations.remove(cache, removals, atomic, mutation).stream()
                        .map(BatchReplies::deleted)
                        .toList());
    }

    private static ItemView deleted(ItemChange change) {
        return change.applied() && change.result().refused() == null
                ? ItemView.of(change.key(), NO_CONTENT, null, 0)
                : written(change);
    }

    private static ItemView written(ItemChange change) {
        var key = change.key();
        var result = change.result();
        var reason = result.refused();
        if (reason != null) {
            return ItemView.refused(key, CacheProblems.refused(key, reason, result.version()), result.version());
        }
        return change.applied()
                ? ItemView.of(key, result.changed() ? CREATED : OK, null, result.version())
                : BatchItems.notDone(key);
    }
}
