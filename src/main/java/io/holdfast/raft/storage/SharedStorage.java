package io.holdfast.raft.storage;

import io.holdfast.core.Primitive;
import io.holdfast.disk.StoreDirectory;
import io.holdfast.disk.StoreMemory;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The resources shared by all on-disk stores of this node: memory, sync times, and the first disk failure. */
public final class SharedStorage {

    private static final Logger LOG = LoggerFactory.getLogger(SharedStorage.class);

    private final Path dataDir;
    private final SnapshotTrigger.Tolerance tolerance;
    private final StoreMemory memory;
    private final AtomicReference<@Nullable UncheckedIOException> failure = new AtomicReference<>();

    private final SyncTimer syncs = new SyncTimer();

    public SharedStorage(Path dataDir, long heapBytes, SnapshotTrigger.Tolerance tolerance) {
        this.dataDir = dataDir;
        this.memory = new StoreMemory(heapBytes);
        this.tolerance = tolerance;
    }

    /** Creates the storage of a group with these primitives. */
    public GroupStorage of(List<? extends Primitive<?, ?>> primitives) {
        return GroupStorage.keepsLittle(primitives)
                ? GroupStorage.onHeap()
                : GroupStorage.onDisk(group -> new StoreDirectory(group, dataDir, memory, this::failed), tolerance);
    }

    public StoreMemory memory() {
        return memory;
    }

    public SyncTimer syncs() {
        return syncs;
    }

    /** Reports that the disk cannot be written; the first failure is logged and kept. */
    public void failed(UncheckedIOException e) {
        if (failure.compareAndSet(null, e)) {
            LOG.error("{}", e.getMessage(), e);
        }
    }

    /** The first disk failure of a store or a log, after which the node must exit; null as long as there was none. */
    public @Nullable UncheckedIOException failure() {
        return failure.get();
    }
}
