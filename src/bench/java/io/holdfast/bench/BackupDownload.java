package io.holdfast.bench;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A backup download that starts on the first read. The node blocks while the download is not being read. */
final class BackupDownload implements AutoCloseable {

    private final URI url;
    private final byte[] buffer = new byte[1 << 16];
    private InputStream archive = InputStream.nullInputStream();
    private boolean begun;
    private boolean complete;

    BackupDownload(Endpoint endpoint) {
        this.url = URI.create("http://" + endpoint.authority() + "/api/v1/backup");
    }

    /** Reads and discards data for the given time, or until the end. */
    void drop(Duration time) throws IOException {
        long end = System.nanoTime() + time.toNanos();
        while (!complete && System.nanoTime() - end < 0) {
            complete = archive().read(buffer) < 0;
        }
    }

    void save(Path file) throws IOException {
        Files.copy(archive(), file);
    }

    boolean isComplete() {
        return complete;
    }

    private InputStream archive() throws IOException {
        if (!begun) {
            archive = url.toURL().openStream();
            begun = true;
        }
        return archive;
    }

    @Override
    public void close() throws IOException {
        archive.close();
    }
}
