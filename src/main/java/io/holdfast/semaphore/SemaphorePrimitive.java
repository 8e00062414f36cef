package io.holdfast.semaphore;

import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Primitive;
import io.holdfast.core.Result;
import io.holdfast.core.TypeTag;
import java.util.List;

/**
 * Registers semaphores with the replica: their number, their state machine, and the type tags of their commands and
 * results.
 */
public final class SemaphorePrimitive extends Primitive<SemaphoreCommand, SemaphoreMachine> {

    public static final SemaphorePrimitive SEMAPHORES = new SemaphorePrimitive();

    private SemaphorePrimitive() {
        super(2, "semaphore", SemaphoreCommand.class);
    }

    @Override
    public SemaphoreMachine newMachine(KeyValueStore keyValueStore) {
        return new SemaphoreMachine();
    }

    @Override
    public List<TypeTag<SemaphoreCommand>> commands() {
        return List.of(
                new TypeTag<>(1, 1, SemaphoreCommand.Define.class),
                new TypeTag<>(2, 1, SemaphoreCommand.Drain.class),
                new TypeTag<>(3, 1, SemaphoreCommand.Undrain.class),
                new TypeTag<>(4, 1, SemaphoreCommand.Delete.class),
                new TypeTag<>(5, 1, SemaphoreCommand.Acquire.class),
                new TypeTag<>(6, 1, SemaphoreCommand.Release.class),
                new TypeTag<>(7, 1, SemaphoreCommand.Extend.class),
                new TypeTag<>(8, 1, SemaphoreCommand.Cancel.class),
                new TypeTag<>(9, 1, SemaphoreCommand.Claim.class),
                new TypeTag<>(10, 1, SemaphoreCommand.DeleteOwn.class));
    }

    @Override
    public List<TypeTag<Result>> results() {
        return List.of(
                new TypeTag<>(1, 1, SemaphoreResult.Defined.class),
                new TypeTag<>(2, 1, SemaphoreResult.Drained.class),
                new TypeTag<>(3, 1, SemaphoreResult.Undrained.class),
                new TypeTag<>(4, 1, SemaphoreResult.Deleted.class),
                new TypeTag<>(5, 1, SemaphoreResult.Granted.class),
                new TypeTag<>(6, 1, SemaphoreResult.Waiting.class),
                new TypeTag<>(7, 1, SemaphoreResult.Exhausted.class),
                new TypeTag<>(8, 1, SemaphoreResult.Busy.class),
                new TypeTag<>(9, 1, SemaphoreResult.Released.class),
                new TypeTag<>(10, 1, SemaphoreResult.Extended.class),
                new TypeTag<>(11, 1, SemaphoreResult.Cancelled.class),
                new TypeTag<>(12, 1, SemaphoreResult.Claimed.class),
                new TypeTag<>(13, 1, SemaphoreResult.Refused.class));
    }
}
