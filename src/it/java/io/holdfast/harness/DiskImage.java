package io.holdfast.harness;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.random.RandomGenerator;
import org.opentest4j.TestAbortedException;

/**
 * An ext4 image that can simulate a power cut, which loses unsynced writes; killing a process does not. Requires root
 * and loop devices: without them a test is skipped, unless {@code -Dholdfast.powercuts=required}.
 */
public final class DiskImage implements AutoCloseable {

    private static final long BYTES = 2L << 30;
    private static final int PAGE_BYTES = 4_096;
    private static final int PAGES = 8;

    private final Path image;
    private final Path mountPoint;
    private final Thread lastResort = new Thread(this::detach, "unmount the disk of an abandoned test");
    private boolean mounted;

    private DiskImage(Path image, Path mountPoint) {
        this.image = image;
        this.mountPoint = mountPoint;
    }

    /** Creates an empty image, mounted under this directory. */
    public static DiskImage create(Path directory, String name) throws IOException {
        var disk = new DiskImage(directory.resolve(name + ".img"), directory.resolve(name));
        try {
            Files.createDirectories(disk.mountPoint);
            try (var file = new RandomAccessFile(disk.image.toFile(), "rw")) {
                file.setLength(BYTES);
            }
            run("mkfs.ext4", "-q", "-F", disk.image.toString());
            disk.mount();
            Runtime.getRuntime().addShutdownHook(disk.lastResort);
            return disk;
        } catch (IOException e) {
            if (System.getProperty("holdfast.powercuts", "").equals("required")) {
                throw e;
            }
            Files.deleteIfExists(disk.image);
            throw new TestAbortedException("cannot simulate power cuts (requires root): " + e.getMessage());
        }
    }

    public Path mountPoint() {
        return mountPoint;
    }

    Path image() {
        return image;
    }

    /** Simulates a power cut: no further writes reach the disk, and processes that use it get I/O errors. */
    public void cut() throws IOException {
        SystemCalls.shutDown(mountPoint);
    }

    /**
     * Blocks all writes for the given duration, the given number of times. A separate process does this, so the stall
     * ends even if this JVM dies.
     */
    public Process stall(Duration each, int times) throws IOException {
        var script =
                "trap 'fsfreeze -u \"$1\" 2>/dev/null' EXIT; trap 'exit 1' INT TERM HUP; for turn in $(seq \"$2\"); do"
                        + " fsfreeze -f \"$1\" && sleep \"$3\"; fsfreeze -u \"$1\"; sleep 0.05; done";
        var seconds = Double.toString(each.toMillis() / 1_000.0);
        return new ProcessBuilder("sh", "-c", script, "stall", mountPoint.toString(), "" + times, seconds)
                .inheritIO()
                .start();
    }

    /**
     * Flushes some of the pages after this offset, as the kernel or the disk may do in any order before a power cut.
     */
    public static void writeBackSome(Path file, long from, RandomGenerator random) throws IOException {
        long first = from / PAGE_BYTES;
        for (long page = first; page < first + PAGES; page++) {
            if (random.nextBoolean()) {
                SystemCalls.writeBack(file, page * PAGE_BYTES, PAGE_BYTES);
            }
        }
    }

    /** Restores power, leaving only the synced data. No process may be using the disk. */
    public void restore() throws IOException {
        unmount();
        mount();
    }

    private void mount() throws IOException {
        run("mount", "-o", "loop", image.toString(), mountPoint.toString());
        mounted = true;
    }

    /** Unmounts the image even if it is still in use. */
    private void detach() {
        if (mounted) {
            try {
                // After unmounting, a stall could no longer be ended, and its blocked processes could not be killed.
                new ProcessBuilder("fsfreeze", "-u", mountPoint.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start()
                        .onExit()
                        .join();
                run("umount", "--lazy", mountPoint.toString());
            } catch (IOException e) {
                System.err.println(e.getMessage());
            }
        }
    }

    private void unmount() throws IOException {
        run("umount", mountPoint.toString());
        mounted = false;
    }

    /** The image file is kept. */
    @Override
    public void close() throws IOException {
        unmount();
        Runtime.getRuntime().removeShutdownHook(lastResort);
    }

    private static void run(String... command) throws IOException {
        var process = new ProcessBuilder(command).redirectErrorStream(true).start();
        var told = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        try {
            if (process.waitFor() != 0) {
                throw new IOException(String.join(" ", command) + ": " + told);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
