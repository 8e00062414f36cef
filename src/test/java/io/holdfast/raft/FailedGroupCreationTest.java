package io.holdfast.raft;

import static io.holdfast.raft.StoreTestPrimitive.STORE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Primitive;
import io.holdfast.core.Result;
import io.holdfast.core.Scope;
import io.holdfast.core.TypeTag;
import io.holdfast.raft.StoreTestPrimitive.StoreCommand;
import io.holdfast.raft.StoreTestPrimitive.StoreMachine;
import io.holdfast.raft.storage.StorageRefusedException;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
@Concurrent
class FailedGroupCreationTest {

    @Test
    void nodeExitsAndCreatesTheGroupAtItsNextStart(@TempDir Path data) throws IOException {
        try (var cluster = new LocalCluster(data, 1, List.of(new FailsOnce()))) {
            cluster.start("n1");
            Eventually.until(() -> cluster.exitCode("n1") != null);
            assertThat(cluster.exitCode("n1")).isEqualTo(StorageRefusedException.EXIT_CODE);

            cluster.stop("n1");
            cluster.start("n1");

            assertThat(cluster.awaitLeader(0)).isEqualTo("n1");
        }
    }

    /** Fails the first time that a group loads its state, which happens after Ratis has formatted the directory. */
    private static final class FailsOnce extends Primitive<StoreCommand, StoreMachine> {

        private final AtomicBoolean hasFailed = new AtomicBoolean();

        FailsOnce() {
            super(STORE.number(), STORE.name(), StoreCommand.class);
        }

        @Override
        public StoreMachine newMachine(KeyValueStore store) {
            boolean isLoading = StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getMethodName().equals("initialize")));
            if (isLoading && !hasFailed.getAndSet(true)) {
                throw new IllegalStateException("a planted failure");
            }
            return STORE.newMachine(store);
        }

        @Override
        public Scope scope() {
            return Scope.DATA;
        }

        @Override
        public List<TypeTag<StoreCommand>> commands() {
            return STORE.commands();
        }

        @Override
        public List<TypeTag<Result>> results() {
            return STORE.results();
        }
    }
}
