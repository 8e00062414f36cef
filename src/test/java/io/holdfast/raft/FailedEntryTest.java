package io.holdfast.raft;

import static io.holdfast.raft.StoreTestPrimitive.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import io.holdfast.raft.StoreTestPrimitive.Fill;
import io.holdfast.raft.backup.DiskBackup;
import io.holdfast.raft.log.AppliedState;
import io.holdfast.raft.log.ReplicaStateMachine;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;
import org.springframework.util.FileSystemUtils;

/** Tests the recovery from a log entry that throws. */
@Timeout(180)
@Slow
@Isolated
class FailedEntryTest {

    private static final List<Primitive<?, ?>> PRIMITIVES = List.of(STORE);

    /** Throws after it has counted its value, so that a half-applied state would fail to load. */
    private static final Fill THROWING = new Fill(100, 1, -1, 1);

    private static final ListAppender<ILoggingEvent> LOG = new ListAppender<>();

    @TempDir
    private static Path root;

    /** A disk that ends before the entry, and must not be preferred for that. */
    private static Path lagging;

    /** A disk with a snapshot, acknowledged entries after it, the entry that throws, and later entries. */
    private static Path stopped;

    private static String inventory;
    private static long sequence;
    private static long failedIndex;
    private static long lastIndex;

    @TempDir
    private Path work;

    @BeforeAll
    static void stopTheNodeTwice() throws IOException {
        var logger = (Logger) LoggerFactory.getLogger(ReplicaStateMachine.class);
        LOG.start();
        logger.addAppender(LOG);
        try (var cluster = new LocalCluster(root, 1, PRIMITIVES).startAll()) {
            stopped = cluster.data("n1");
            lagging = root.resolve("lagging");
            submit(cluster, new Fill(0, 10, 100, 1));
            cluster.stop("n1");
            FileSystemUtils.copyRecursively(stopped, lagging);
            cluster.startAll();
            submit(cluster, new Fill(5, 10, 100, 2));
            var state = cluster.replica("n1", 0).state();
            inventory = inventory(state);
            sequence = state.last().sequence();

            assertThatRuntimeException().isThrownBy(() -> submit(cluster, THROWING));
            awaitExit(cluster);
            failedIndex = state.index() + 1;
            cluster.start("n1");
            awaitExit(cluster);
        } finally {
            logger.detachAppender(LOG);
        }
    }

    private static void submit(LocalCluster cluster, Fill fill) {
        cluster.group("n1", 0).submit(new Request(null, 0, null, fill));
    }

    private static void awaitExit(LocalCluster cluster) {
        Eventually.until(() -> cluster.exitCode("n1") != null, "the node is still running");
        assertThat(cluster.exitCode("n1")).isEqualTo(ExitCheck.RAFT_STOPPED);
        lastIndex = cluster.replica("n1", 0).division().getRaftLog().getFlushIndex();
        cluster.stop("n1");
    }

    private static String inventory(AppliedState state) {
        return state.read(replica -> replica.machine(STORE).inventory());
    }

    private DiskBackup.Candidate save(Map<String, Long> dropFrom, Path... disks) throws IOException {
        return new DiskBackup(List.of(disks), PRIMITIVES)
                .save(work.resolve("backup.tar"), dropFrom)
                .get("data-0")
                .saved();
    }

    @Test
    void theNodeLogsTheEntryAndTheRemedyBeforeEachExit() {
        assertThat(LOG.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .filteredOn(message -> message.startsWith("log entry " + failedIndex + " of data-0 throws"))
                .hasSize(2)
                .allMatch(message -> message.contains("NegativeArraySizeException") && message.contains("recovery.md"));
    }

    @Test
    void theRestoredClusterHasAllAcknowledgedWritesAndReusesNoNumber() throws IOException {
        var saved = save(Map.of("data-0", failedIndex), lagging, stopped);

        assertThat(saved.index()).isEqualTo(failedIndex - 1);
        assertThat(saved.failed().laterEntries()).isPositive().isEqualTo(lastIndex - failedIndex);
        try (var restored = new LocalCluster(work.resolve("new"), 1, PRIMITIVES)
                .restoring(work.resolve("backup.tar"))
                .startAll()) {
            var state = restored.replica("n1", 0).state();
            assertThat(inventory(state)).isEqualTo(inventory);
            assertThat(state.index()).isGreaterThan(lastIndex);
            assertThat(state.last().sequence()).isGreaterThan(sequence + 1);
            submit(restored, new Fill(100, 1, 100, 1));
        }
    }

    static List<Arguments> refusals() {
        var remedy =
                "log entry %d of data-0 throws java.lang.NegativeArraySizeException: -1: to drop it and the %d later entries, specify --drop-from data-0:%1$d"
                        .formatted(failedIndex, lastIndex - failedIndex);
        return List.of(
                Arguments.of(Map.of(), remedy),
                Arguments.of(Map.of("data-0", 1L), remedy),
                Arguments.of(Map.of("data-0", failedIndex - 1), remedy),
                Arguments.of(Map.of("data-0", failedIndex + 1), remedy),
                Arguments.of(Map.of("data-1", failedIndex), "unknown group: specify one of [coordination, data-0]"),
                Arguments.of(Map.of("data-0", failedIndex, "coordination", 1L), "no log entry of coordination throws"));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void nothingIsSavedUnlessExactlyTheEntryThatThrowsIsDropped(Map<String, Long> dropFrom, String message) {
        assertThatExceptionOfType(DiskBackup.RefusedException.class)
                .isThrownBy(() -> save(dropFrom, lagging, stopped))
                .withMessageContaining(message);

        assertThat(work).isEmptyDirectory();
    }
}
