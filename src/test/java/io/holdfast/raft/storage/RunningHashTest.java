package io.holdfast.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.disk.SnapshotFile;
import io.holdfast.disk.SnapshotHeader;
import io.holdfast.replica.RequestOutcome;
import io.holdfast.session.SessionResult;
import io.holdfast.wire.Codec;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunningHashTest {

    private final Codec codec = new Codec(List.of());
    private final RunningHash hash = new RunningHash(codec);
    private final RunningHash other = new RunningHash(codec);

    private static void add(RunningHash to, long index, String entry, long result) {
        to.add(
                index,
                StandardCharsets.UTF_8.encode(entry),
                List.of(new RequestOutcome(new SessionResult.Advanced(result), 1, false)));
    }

    private static SnapshotHeader snapshotAt(long index) {
        return new SnapshotHeader(SnapshotFile.FORMAT, index, 1, 1, FeatureBound.FIRST, 0);
    }

    /** If this fails, raise {@link RunningHash#VERSION}: nodes of two releases would consider each other diverged. */
    @Test
    void theHashOfThisVersionIsFixed() {
        add(hash, 1, "entry", 1);

        assertThat(RunningHash.VERSION + ": " + hash.newest().hex()).isEqualTo("1: 00288e35292a082d24e4df34f243b5b1");
    }

    @ParameterizedTest
    @CsvSource({"entry, 1, true", "entrx, 1, false", "entry, 2, false"})
    void differentEntryOrResultChangesEveryLaterHash(String entry, long result, boolean isEqual) {
        add(hash, 1, "entry", 1);
        add(other, 1, entry, result);
        for (int index = 2; index < 10; index++) {
            add(hash, index, "later", index);
            add(other, index, "later", index);

            assertThat(hash.newest().equals(other.newest())).isEqualTo(isEqual);
        }
    }

    @Test
    void hashesOfRecentIndexesAreKeptIncludingNoOpEntries() {
        add(hash, 1, "entry", 1);
        var first = hash.newest();
        hash.pass(2);
        add(hash, 3, "entry", 1);

        assertThat(hash.at(1)).isEqualTo(first);
        assertThat(hash.at(2).hex()).isEqualTo(first.hex());
        assertThat(hash.at(4)).isNull();
        hash.pass(RunningHash.HISTORY + 1);
        assertThat(hash.at(1)).isNull();
        assertThat(hash.at(2).hex()).isEqualTo(first.hex());
    }

    @Test
    void aReplicaContinuesTheHashOfASnapshot() {
        add(hash, 1, "entry", 1);
        other.load(snapshotAt(1), hash.save());
        add(hash, 2, "next", 2);
        add(other, 2, "next", 2);

        assertThat(other.newest()).isEqualTo(hash.newest());
        assertThat(other.at(0)).isNull();
    }

    @Test
    void replicasWithDifferentOriginsAreEqualAfterARestartOfTheHash() {
        hash.load(snapshotAt(3), null);
        other.load(snapshotAt(4), null);
        add(hash, 4, "entry", 1);
        for (var each : List.of(hash, other)) {
            add(each, 5, "verify", 1);
            each.checked(1_000, true);
            add(each, 6, "next", 2);
        }

        assertThat(other.newest()).isEqualTo(hash.newest());
        assertThat(hash.newest().origin()).isEqualTo(5);
    }
}
