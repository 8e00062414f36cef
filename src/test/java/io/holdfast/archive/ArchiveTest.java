package io.holdfast.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.archive.ArchiveReader.Archive;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Randomized
@Concurrent
class ArchiveTest {

    private static final ArchiveDescription DESCRIPTION =
            new ArchiveDescription(ArchiveDescription.FORMAT, "test", "a-b-c", "2026-12-01T10:00:00Z", 2);

    private static final Map<String, byte[]> FILES = new LinkedHashMap<>();

    static {
        FILES.put("coordination/snapshot", "locks and sessions".getBytes(StandardCharsets.UTF_8));
        FILES.put("data-0/snapshot", new byte[0]);
        FILES.put("data-0/store/000012.sst", new byte[TarHeader.BLOCK]);
        FILES.put("data-1/snapshot", "x".repeat(1_300).getBytes(StandardCharsets.UTF_8));
    }

    static Stream<Named<Long>> seeds() {
        return Seeds.count(300).soak(20_000).arguments();
    }

    private static byte[] written(ArchiveDescription description) {
        try {
            var out = new ByteArrayOutputStream();
            var writer = new ArchiveWriter(out, description);
            for (var file : FILES.entrySet()) {
                writer.add(file.getKey(), file.getValue().length, new ByteArrayInputStream(file.getValue()));
            }
            writer.finish();
            return out.toByteArray();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Archive read(byte[] archive) throws IOException {
        return ArchiveReader.read(new ByteArrayInputStream(archive), (_, _, _) -> {});
    }

    @Test
    void anArchiveIsReadBackAsWritten() throws IOException {
        var found = new LinkedHashMap<String, byte[]>();

        var archive = ArchiveReader.read(new ByteArrayInputStream(written(DESCRIPTION)), (name, bytes, content) -> {
            found.put(name, content.readAllBytes());
            assertThat(found.get(name)).hasSize((int) bytes);
        });

        assertThat(archive.description()).isEqualTo(DESCRIPTION);
        assertThat(found).containsExactlyEntriesOf(FILES);
    }

    @Test
    void skippedFilesAreStillVerified() throws IOException {
        var archive = written(DESCRIPTION);
        var changed = archive.clone();
        changed[indexOf(archive, "locks and")]++;

        assertThat(read(archive).id()).isEqualTo(read(archive).id()).hasSize(64);
        assertThatThrownBy(() -> read(changed))
                .isInstanceOf(DamagedArchiveException.class)
                .hasMessage("the checksum of coordination/snapshot does not match");
    }

    private static int indexOf(byte[] archive, String text) {
        return new String(archive, StandardCharsets.ISO_8859_1).indexOf(text);
    }

    /** Covers every point at which a download can be cut off: in a header, a file, the checksums or the end marker. */
    @Test
    void everyTruncationIsRefused() {
        var archive = written(DESCRIPTION);

        for (int length = 0; length < archive.length; length++) {
            var part = Arrays.copyOf(archive, length);
            assertThatThrownBy(() -> read(part))
                    .as("the first %d of %d bytes", length, archive.length)
                    .isInstanceOf(DamagedArchiveException.class)
                    .hasMessage("it is truncated, so it was not saved completely");
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyFlippedBitIsRefused(long seed) {
        var random = new SeededRandom(seed);
        var archive = written(DESCRIPTION);
        int at = random.below(archive.length);
        int bit = random.below(Byte.SIZE);
        archive[at] ^= (byte) (1 << bit);

        assertThatThrownBy(() -> read(archive))
                .as("byte %d bit %d", at, bit)
                .isInstanceOf(DamagedArchiveException.class);
    }

    @Test
    void twoArchivesInOneFileAreRefused() {
        var archive = written(DESCRIPTION);
        var two = Arrays.copyOf(archive, 2 * archive.length);
        System.arraycopy(archive, 0, two, archive.length, archive.length);

        assertThatThrownBy(() -> read(two))
                .isInstanceOf(DamagedArchiveException.class)
                .hasMessage("it has trailing data");
    }

    @Test
    void anUnknownFormatVersionIsRejected() {
        var later = new ArchiveDescription(7, "test", "a-b-c", "2026-12-01T10:00:00Z", 2);

        assertThatThrownBy(() -> read(written(later)))
                .isInstanceOf(DamagedArchiveException.class)
                .hasMessageContaining("its format is 7, and this version reads 1");
    }

    @Test
    void aFileThatIsNotAnArchiveIsRejected() {
        assertThatThrownBy(() -> read("x".repeat(2_000).getBytes(StandardCharsets.UTF_8)))
                .isInstanceOf(DamagedArchiveException.class)
                .hasMessage("it is not a backup archive");
    }

    @Test
    void aFileThatIsShorterThanAnnouncedIsNotWritten() throws IOException {
        var writer = new ArchiveWriter(new ByteArrayOutputStream(), DESCRIPTION);

        assertThatThrownBy(() -> writer.add("data-0/snapshot", 5, new ByteArrayInputStream(new byte[4])))
                .isInstanceOf(EOFException.class);
    }

    @Test
    void aHeaderHoldsSizesBelowEightGibibytes() {
        var largest = new TarHeader("snapshot", (8L << 30) - 1, 0);

        assertThat(TarHeader.decode(largest.encode())).isEqualTo(largest);
        assertThat(largest.padding()).isOne();
        assertThatThrownBy(() -> new TarHeader("snapshot", 8L << 30, 0)).hasMessageContaining("the limit is");
    }

    /** Runs the commands that docs/operate/backup.md gives for checking an archive without Holdfast. */
    @Test
    void standardToolsCanExtractAndVerifyAnArchive(@TempDir Path directory) throws Exception {
        var archive = Files.write(directory.resolve("backup.tar"), written(DESCRIPTION));

        var output = run(directory, "tar xf " + archive + " && sha256sum -c SHA256SUMS");

        assertThat(output.lines()).hasSize(1 + FILES.size()).allMatch(line -> line.endsWith(": OK"));
        assertThat(directory.resolve("data-0/store/000012.sst")).hasSize(TarHeader.BLOCK);
    }

    private static String run(Path directory, String command) throws Exception {
        var process = new ProcessBuilder("sh", "-c", command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
