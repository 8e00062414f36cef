package io.holdfast.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the content of small files that a full disk has emptied. The consensus library writes to a temporary file
 * and renames it even if the write has failed, so on a full disk an empty file replaces the good one.
 */
public final class EmptiedFileRepair {

    private static final Logger LOG = LoggerFactory.getLogger(EmptiedFileRepair.class);
    private static final int SPARE_BYTES = 64 << 10;

    /** A file that reserves a little disk space, deleted when there is no other space left. */
    private final Path spare;

    /** @param dataDir on the same volume as the files */
    public EmptiedFileRepair(Path dataDir) {
        this.spare = dataDir.resolve("spare");
    }

    /** Creates the spare file, whose 64 KiB {@link #refill} can free. */
    public void prepare() {
        try {
            if (!Files.exists(spare) || Files.size(spare) < SPARE_BYTES) {
                Files.write(spare, new byte[SPARE_BYTES]);
            }
        } catch (IOException e) {
            LOG.debug("no disk space could be reserved in {}: {}", spare, e.toString());
        }
    }

    /**
     * Writes the content to the file if it is empty. Ratis may replace the file at any time; this write then goes to
     * the replaced one and does no harm.
     *
     * @param content what the file contained
     * @return whether it was empty
     */
    public boolean refill(Path file, Supplier<byte[]> content) throws IOException {
        try {
            if (Files.size(file) > 0) {
                return false;
            }
        } catch (NoSuchFileException e) {
            return false;
        }
        try {
            write(file, content.get());
        } catch (IOException e) {
            Files.deleteIfExists(spare);
            write(file, content.get());
        }
        LOG.warn("restored the content of a file that a full disk had emptied: {}", file);
        return true;
    }

    private static void write(Path file, byte[] content) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            if (channel.size() > 0) {
                return;
            }
            var bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
    }
}
