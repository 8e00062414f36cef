package io.holdfast.client;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Reads the key from a file that is rewritten when the key is rotated. */
final class KeyFile implements KeySource {

    private static final System.Logger LOG = System.getLogger(KeyFile.class.getName());

    private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Path file;
    private volatile String key;
    private volatile long readNanos = System.nanoTime();
    private boolean hasWarned;

    KeyFile(Path file) {
        this.file = file;
        key = read(file);
    }

    @Override
    public String current() {
        if (System.nanoTime() - readNanos > CACHE_NANOS) {
            refresh();
        }
        return key;
    }

    @Override
    public synchronized void refresh() {
        readNanos = System.nanoTime();
        try {
            key = read(file);
            hasWarned = false;
        } catch (IllegalArgumentException e) { // the file may be missing or empty while it is replaced
            LOG.log(hasWarned ? Level.DEBUG : Level.WARNING, "the previous key stays in use: " + e.getMessage());
            hasWarned = true;
        }
    }

    private static String read(Path file) {
        String text;
        try {
            text = Files.readString(file).replace("\ufeff", "").strip();
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "the key file " + file + " cannot be read (" + e
                            + "); check its path and permissions, and that it is UTF-8",
                    e);
        }
        if (!text.matches("[ -~]+")) {
            throw new IllegalArgumentException("the key file " + file + " must contain one line with a key or a token");
        }
        return text;
    }
}
