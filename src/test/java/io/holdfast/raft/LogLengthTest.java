package io.holdfast.raft;

import static io.holdfast.raft.StoreTestPrimitive.STORE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.OverloadedException;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Request;
import io.holdfast.raft.config.ConsensusProperties;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.unit.DataSize;

/** Tests the log's size on disk and its retention while large entries are appended. */
@Slow
@Concurrent
class LogLengthTest {

    private static final Pattern SNAPSHOT = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");
    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");
    private static final String LABEL = "x".repeat(100_000);
    private static final int ENTRIES = 200;
    private static final int WRITERS = 32;

    /** A snapshot is due after a megabyte, which is eleven entries. */
    private static final int ENTRIES_SINCE_SNAPSHOT_MAX = 18;

    private static final DataSize LIMIT = DataSize.ofMegabytes(5);

    /** The smallest valid limit, which is less than the unpaced writers have in flight. */
    private static final DataSize SMALL_LIMIT = DataSize.ofMegabytes(2);

    @TempDir
    private Path data;

    private final TreeSet<Long> snapshots = new TreeSet<>();

    @Test
    void logStaysWithinItsLimitWhileSnapshotsKeepUp() throws IOException {
        try (var cluster =
                new LocalCluster(data, 1, List.of(STORE)).tuned(tuning(LIMIT)).startAll()) {
            for (int i = 0; i < ENTRIES; i++) {
                write(cluster, i);
                awaitDueSnapshot(cluster);
                assertLogReachesTheOlderSnapshot();
                assertThat(logBytes()).isLessThan(LIMIT.toBytes());
            }
        }
        // One snapshot per megabyte; writing a snapshot may take as long as logging the next megabyte.
        assertThat(snapshots).hasSizeGreaterThan(ENTRIES / 10 / 2);
    }

    /** Writes do not wait for snapshots, so the log may exceed its limit while they continue. */
    @Test
    void logReturnsWithinItsLimitAfterUnpacedWrites() throws IOException {
        try (var cluster = new LocalCluster(data, 1, List.of(STORE))
                .tuned(tuning(SMALL_LIMIT))
                .strict()
                .startAll()) {
            var writes = new ArrayList<CompletableFuture<Void>>();
            try (var writers = Executors.newFixedThreadPool(WRITERS)) {
                IntStream.range(0, ENTRIES)
                        .forEach(i -> writes.add(CompletableFuture.runAsync(() -> write(cluster, i), writers)));
            }
            writes.forEach(CompletableFuture::join);

            Eventually.until(
                    () -> logBytes() < SMALL_LIMIT.toBytes(), () -> "the log still has " + logBytes() + " bytes");
            assertLogReachesTheOlderSnapshot();
        }
    }

    /** The number of entries never triggers a snapshot. */
    private static ConsensusProperties tuning(DataSize logSize) {
        return new ConsensusProperties(
                Duration.ofMillis(300),
                Duration.ofMillis(600),
                Duration.ofSeconds(10),
                50_000,
                DataSize.ofMegabytes(1),
                DataSize.ofKilobytes(512),
                1_024,
                logSize,
                null);
    }

    /** Retries if the proposal queue sheds load, as a client would. */
    private static void write(LocalCluster cluster, int i) {
        var fill = new StoreTestPrimitive.Fill(i % 10, 1, 10, i, LABEL);
        var request = new Request(new IdempotencyKey("", "k" + i), 1, null, fill);
        Eventually.until(
                () -> {
                    try {
                        cluster.group("n1", 0).submit(request);
                        return true;
                    } catch (OverloadedException _) {
                        return false;
                    }
                },
                "the group stays overloaded");
    }

    private static void awaitDueSnapshot(LocalCluster cluster) {
        Eventually.until(
                () -> {
                    var group = cluster.node("n1").view().groups().getLast();
                    return group.commitIndex() - group.snapshotIndex() <= ENTRIES_SINCE_SNAPSHOT_MAX;
                },
                () -> "no snapshot is taken: " + cluster.node("n1").view());
    }

    private void assertLogReachesTheOlderSnapshot() {
        var before = indices(SNAPSHOT, 2);
        long begin = indices(SEGMENT, 1).stream().min(Long::compare).orElse(0L);
        var after = indices(SNAPSHOT, 2);
        snapshots.addAll(after);
        if (before.equals(after) && before.size() > 1) {
            assertThat(begin).as("start of the log").isLessThanOrEqualTo(before.first() + 1);
        }
    }

    /** Looks only at the data group, which is the only one with snapshots. */
    private TreeSet<Long> indices(Pattern name, int group) {
        var found = new TreeSet<Long>();
        var directory = dataGroup();
        for (var file : files()) {
            var matcher = name.matcher(file.getFileName().toString());
            if (matcher.matches() && file.toString().contains(directory)) {
                found.add(Long.parseLong(matcher.group(group)));
            }
        }
        return found;
    }

    private String dataGroup() {
        return files().stream()
                .filter(file -> file.endsWith("shelf"))
                .map(file -> file.getParent().toString())
                .findFirst()
                .orElseThrow();
    }

    private long logBytes() {
        long bytes = 0;
        for (var file : files()) {
            bytes += SEGMENT.matcher(file.getFileName().toString()).matches()
                    ? file.toFile().length()
                    : 0;
        }
        return bytes;
    }

    /** Files are created and deleted concurrently. */
    private List<Path> files() {
        for (int attempt = 0; ; attempt++) {
            try (var files = Files.walk(data)) {
                return new ArrayList<>(files.toList());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (UncheckedIOException e) {
                if (attempt == 100) {
                    throw e;
                }
            }
        }
    }
}
