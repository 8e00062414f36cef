package io.holdfast.raft.storage;

import io.holdfast.core.Primitive;
import io.holdfast.store.StoreDirectory;
import io.holdfast.store.StoreMemory;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The resources shared by all on-disk stores of this node: memory, and the record of the first disk failure. */
public final class SharedStorage {

    private static final Logger LOG = LoggerFactory.getLogger(SharedStorage.class);

    private static final Duration STALL_MEMORY = Duration.ofMinutes(5);

    private final Path dataDir;
    private final SnapshotTrigger.Tolerance tolerance;
    private final StoreMemory memory;
    private final AtomicReference<@Nullable UncheckedIOException> failure = new AtomicReference<>();

    private volatile long stalledNanos;
    private volatile boolean hasStalled;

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

    /** Records a disk stall. */
    public void stalled() {
        stalledNanos = System.nanoTime();
        hasStalled = true;
    }

    /** Whether the disk stalled recently, in which case this node should not become a leader. */
    public boolean hasStalled() {
        return hasStalled && System.nanoTime() - stalledNanos < STALL_MEMORY.toNanos();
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
