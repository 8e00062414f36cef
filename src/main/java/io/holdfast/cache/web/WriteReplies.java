package io.holdfast.cache.web;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.Delete;
import io.holdfast.cache.CacheCommand.GrantFill;
import io.holdfast.cache.CacheCommand.Increment;
import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheCommand.ReturnFill;
import io.holdfast.cache.CacheCommand.Touch;
import io.holdfast.cache.CacheCommand.Write;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.Counted;
import io.holdfast.cache.CacheResult.Deleted;
import io.holdfast.cache.CacheResult.FillGranted;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.CacheResult.Written;
import io.holdfast.cache.FillLease;
import io.holdfast.cache.access.FillLeases;
import io.holdfast.cache.service.CacheProblems;
import io.holdfast.cache.service.EntryWriter;
import io.holdfast.cache.web.CacheResponses.CountView;
import io.holdfast.cache.web.CacheResponses.WrittenView;
import io.holdfast.cluster.ClusterException;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.web.RefusalException;
import io.holdfast.web.ResourcePath;
import io.holdfast.web.Results;
import io.holdfast.web.routing.DataGroupMutation;
import java.net.URI;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Component;

/** Submits changes to single entries and converts their results to HTTP responses. */
@Component
final class WriteReplies {

    private final EntryWriter writer;

    WriteReplies(EntryWriter writer) {
        this.writer = writer;
    }

    ResponseEntity<WrittenView> write(CacheKey key, NewEntry newEntry, DataGroupMutation mutation) {
        long condition = WriteOptions.condition(mutation);
        var fill = WriteOptions.fill(mutation);
        mutation.check();
        var result = writer.change(key, "", new Write(key, newEntry, condition, fill), mutation);
        if (fill != null && result instanceof Refused refused && refused.reason() == Reason.FILL_VOID) {
            returnVoidLease(FillLeases.returnVoid(key, fill), mutation);
        }
        return written(key, result, mutation);
    }

    /** Clients consider a void lease ended, but the leader cannot foresee every refusal, and others may wait for it. */
    private void returnVoidLease(ReturnFill command, DataGroupMutation mutation) {
        try {
            writer.change(command.key(), "void", command, mutation);
        } catch (ClusterException | FeatureMissingException _) {
            // The write has a definite result, and the lease expires.
        }
    }

    static ResponseEntity<WrittenView> written(CacheKey key, CacheResult result, DataGroupMutation mutation) {
        return switch (result) {
            case Written written
            when written.created() ->
                ResponseEntity.created(location(key))
                        .eTag(WriteOptions.etag(written.version()))
                        .body(new WrittenView(key.key(), Long.toString(written.version())));
            case Written written ->
                ResponseEntity.noContent()
                        .eTag(WriteOptions.etag(written.version()))
                        .build();
            case Refused refused -> throw refuse(key, refused, mutation);
            default -> throw Results.unexpected(result);
        };
    }

    /** The version that a write has created. */
    static long version(CacheKey key, CacheResult result, DataGroupMutation mutation) {
        return switch (result) {
            case Written written -> written.version();
            case Refused refused -> throw refuse(key, refused, mutation);
            default -> throw Results.unexpected(result);
        };
    }

    private static URI location(CacheKey key) {
        return ResourcePath.of("caches", key.cache(), "entries", key.key());
    }

    ResponseEntity<Void> delete(CacheKey key, long condition, DataGroupMutation mutation) {
        mutation.check();
        return switch (writer.change(key, "", new Delete(key, condition), mutation)) {
            case Deleted _ -> ResponseEntity.noContent().build();
            case Refused refused -> throw refuse(key, refused, mutation);
            case CacheResult other -> throw Results.unexpected(other);
        };
    }

    /** Succeeds even if the lease has already ended. */
    ResponseEntity<Void> returnFill(ReturnFill command, DataGroupMutation mutation) {
        mutation.check();
        return switch (writer.change(command.key(), "", command, mutation)) {
            case Refused refused
            when refused.reason() != Reason.FILL_VOID -> throw refuse(command.key(), refused, mutation);
            default -> ResponseEntity.noContent().build();
        };
    }

    ResponseEntity<Void> renewFill(GrantFill command, FillLease lease, DataGroupMutation mutation) {
        mutation.check();
        return switch (writer.change(command.key(), "", command, mutation)) {
            case FillGranted granted
            when granted.lease().equals(lease) -> ResponseEntity.noContent().build();
            case Refused refused
            when refused.reason() != Reason.FILL_VOID -> throw refuse(command.key(), refused, mutation);
            default -> throw mutation.refuse(CacheProblems.notRenewed());
        };
    }

    ResponseEntity<CountView> count(Increment command, DataGroupMutation mutation) {
        mutation.check();
        return switch (writer.change(command.key(), "", command, mutation)) {
            case Counted counted ->
                ResponseEntity.ok()
                        .eTag(WriteOptions.etag(counted.version()))
                        .body(new CountView(
                                command.key().key(), Long.toString(counted.value()), Long.toString(counted.version())));
            case Refused refused -> throw refuse(command.key(), refused, mutation);
            case CacheResult other -> throw Results.unexpected(other);
        };
    }

    ResponseEntity<WrittenView> touch(Touch command, DataGroupMutation mutation) {
        mutation.check();
        var result = writer.change(command.key(), "", command, mutation);
        if (command.ifVersion() == CacheCommand.SOME_VERSION
                && result instanceof Refused refused
                && refused.reason() == Reason.VERSION_DIFFERS) {
            throw mutation.refuse(CacheProblems.nothing(command.key()));
        }
        return written(command.key(), result, mutation);
    }

    private static RefusalException refuse(CacheKey key, Refused refused, DataGroupMutation mutation) {
        var problem = CacheProblems.refused(key.key(), refused.reason(), refused.version());
        if (refused.version() > 0) {
            problem.header(HttpHeaders.ETAG, WriteOptions.etag(refused.version()));
        }
        return mutation.refuse(problem);
    }
}
