package io.holdfast.raft.storage;

import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Primitive;
import io.holdfast.core.Scope;
import io.holdfast.disk.RocksStorage;
import io.holdfast.disk.StoreDirectory;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The key-value stores of one group: on the heap, or on disk if the group has a primitive of {@link Scope#DATA}. There
 * is one replica at a time, and briefly a second one while a snapshot replaces it.
 */
public final class GroupStorage {

    private final @Nullable Function<Path, StoreDirectory> atPlace;
    private final SnapshotTrigger.Tolerance tolerance;
    private @Nullable StoreDirectory directory;
    private volatile @Nullable RocksStorage current;

    private GroupStorage(@Nullable Function<Path, StoreDirectory> atPlace, SnapshotTrigger.Tolerance tolerance) {
        this.atPlace = atPlace;
        this.tolerance = tolerance;
    }

    public static GroupStorage onHeap() {
        return new GroupStorage(null, SnapshotTrigger.Tolerance.usual(0));
    }

    /** @param atPlace creates the store directory of a group from the group's own directory */
    static GroupStorage onDisk(Function<Path, StoreDirectory> atPlace, SnapshotTrigger.Tolerance tolerance) {
        return new GroupStorage(atPlace, tolerance);
    }

    static boolean keepsLittle(List<? extends Primitive<?, ?>> primitives) {
        return primitives.stream().noneMatch(primitive -> primitive.scope() == Scope.DATA);
    }

    public boolean areOnDisk() {
        return atPlace != null;
    }

    /** How much disk space data that was removed from the stores may still take. */
    public SnapshotTrigger.Tolerance tolerance() {
        return tolerance;
    }

    /** Sets the group's directory; before that there are no stores on disk. */
    public void place(Path groupDirectory) {
        if (atPlace != null) {
            directory = atPlace.apply(groupDirectory);
        }
    }

    /** Opens stores for a replica that loads a snapshot, or starts empty; null if they are on the heap. */
    public @Nullable RocksStorage open(@Nullable Path snapshot) {
        var known = directory;
        return known == null ? null : known.open(snapshot);
    }

    public static IntFunction<KeyValueStore> of(@Nullable RocksStorage opened) {
        return opened == null ? _ -> new InMemoryKeyValueStore() : opened::of;
    }

    /** Sets the stores of the replica to which entries are applied from now on; closes the previous ones. */
    public void use(@Nullable RocksStorage opened) {
        var before = current;
        current = opened;
        if (before != null) {
            before.close();
        }
    }

    /** The stores of the replica to which entries are applied; null if they are on the heap. */
    public @Nullable RocksStorage current() {
        return current;
    }
}
