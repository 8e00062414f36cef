package io.holdfast.cache.partition;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheResult;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Primitive;
import io.holdfast.core.Redistribution;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Result;
import io.holdfast.core.Scope;
import io.holdfast.core.TypeTag;
import java.util.List;

/** Registers the cache partitions with the replica and the wire format. */
public final class CachePrimitive extends Primitive<CacheCommand, CacheMachine> {

    public static final CachePrimitive CACHE = new CachePrimitive();

    private CachePrimitive() {
        super(9, "cache", CacheCommand.class);
    }

    @Override
    public Scope scope() {
        return Scope.DATA;
    }

    @Override
    public CacheMachine newMachine(KeyValueStore keyValueStore) {
        return new CacheMachine(keyValueStore);
    }

    @Override
    public List<TypeTag<CacheCommand>> commands() {
        return List.of(
                new TypeTag<>(1, 1, CacheCommand.Configure.class),
                new TypeTag<>(2, 1, CacheCommand.Drop.class),
                new TypeTag<>(3, 1, CacheCommand.Write.class),
                new TypeTag<>(4, 1, CacheCommand.Delete.class),
                new TypeTag<>(5, 1, CacheCommand.Increment.class),
                new TypeTag<>(6, 1, CacheCommand.WriteAll.class),
                new TypeTag<>(7, 1, CacheCommand.DeleteAll.class),
                new TypeTag<>(8, 1, CacheCommand.Purge.class),
                new TypeTag<>(9, 1, CacheCommand.Clear.class),
                new TypeTag<>(10, 1, CacheCommand.Evict.class),
                new TypeTag<>(11, 1, CacheCommand.Clean.class),
                new TypeTag<>(12, 1, CacheCommand.OpenNode.class),
                new TypeTag<>(13, 1, CacheCommand.RenewNode.class),
                new TypeTag<>(14, 1, CacheCommand.ExpireNode.class),
                new TypeTag<>(15, 1, CacheCommand.GrantFill.class),
                new TypeTag<>(16, 1, CacheCommand.AttachStore.class),
                new TypeTag<>(17, 1, CacheCommand.GrantLookup.class),
                new TypeTag<>(18, 1, CacheCommand.EndLookup.class),
                new TypeTag<>(19, 1, CacheCommand.Reload.class),
                new TypeTag<>(20, 1, CacheCommand.NoteMissing.class),
                new TypeTag<>(21, 1, CacheCommand.ReturnFill.class),
                new TypeTag<>(22, 1, CacheCommand.DropTombstones.class),
                new TypeTag<>(23, 1, CacheCommand.Touch.class));
    }

    @Override
    public List<TypeTag<Result>> results() {
        return List.of(
                new TypeTag<>(1, 1, CacheResult.Configured.class),
                new TypeTag<>(2, 1, CacheResult.Dropped.class),
                new TypeTag<>(3, 1, CacheResult.Written.class),
                new TypeTag<>(4, 1, CacheResult.Deleted.class),
                new TypeTag<>(5, 1, CacheResult.Counted.class),
                new TypeTag<>(6, 1, CacheResult.Batched.class),
                new TypeTag<>(7, 1, CacheResult.Purged.class),
                new TypeTag<>(8, 1, CacheResult.Evicted.class),
                new TypeTag<>(9, 1, CacheResult.Cleaned.class),
                new TypeTag<>(10, 1, CacheResult.NodeKnown.class),
                new TypeTag<>(11, 1, CacheResult.Refused.class),
                new TypeTag<>(12, 1, CacheResult.FillGranted.class),
                new TypeTag<>(13, 1, CacheResult.FillPending.class),
                new TypeTag<>(14, 1, CacheResult.StoreAttached.class),
                new TypeTag<>(15, 1, CacheResult.LookupGranted.class),
                new TypeTag<>(16, 1, CacheResult.NotStored.class),
                new TypeTag<>(17, 1, CacheResult.FillReturned.class));
    }

    @Override
    public List<TypeTag<RemoteQuery<?>>> inquiries() {
        return List.of(
                new TypeTag<>(1, 1, CacheQuery.OfEntry.class),
                new TypeTag<>(2, 1, CacheQuery.OfPart.class),
                new TypeTag<>(3, 1, CacheQuery.SelectVictims.class),
                new TypeTag<>(4, 1, CacheQuery.Dirty.class),
                new TypeTag<>(5, 1, CacheQuery.Keys.class),
                new TypeTag<>(6, 1, CacheQuery.ListPartitions.class),
                new TypeTag<>(7, 1, CacheQuery.Nodes.class),
                new TypeTag<>(8, 1, CacheQuery.UseEntry.class),
                new TypeTag<>(9, 1, CacheQuery.SelectUnused.class),
                new TypeTag<>(10, 1, CacheQuery.OfPrefix.class),
                new TypeTag<>(11, 1, CacheQuery.ListDisposable.class));
    }

    @Override
    public List<TypeTag<RemoteQueryResult>> answers() {
        return List.of(
                new TypeTag<>(1, 1, CacheQueryResult.EntryLookup.class),
                new TypeTag<>(2, 1, CacheQueryResult.PartView.class),
                new TypeTag<>(3, 1, CacheQueryResult.Victims.class),
                new TypeTag<>(4, 1, CacheQueryResult.DirtyRows.class),
                new TypeTag<>(5, 1, CacheQueryResult.KeyPage.class),
                new TypeTag<>(6, 1, CacheQueryResult.PartitionPage.class),
                new TypeTag<>(7, 1, CacheQueryResult.NodeLeases.class),
                new TypeTag<>(8, 1, CacheQueryResult.Selection.class),
                new TypeTag<>(9, 1, CacheQueryResult.PrefixEntries.class),
                new TypeTag<>(10, 1, CacheQueryResult.Disposable.class));
    }

    @Override
    public Redistribution redistribution(Redistribution.NewGroups groups) {
        return new PartitionRedistribution(groups);
    }
}
