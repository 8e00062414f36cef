package io.holdfast.archive;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import org.apache.commons.codec.digest.DigestUtils;

/**
 * Writes an archive file by file, in constant memory. The last file has the SHA-256 checksums of all others, and two
 * empty blocks mark the end, so truncation at any point is detected.
 */
public final class ArchiveWriter {

    /** The file with the checksums, as {@code sha256sum -c} reads it. */
    static final String CHECKSUMS = "SHA256SUMS";

    private static final int BUFFER_BYTES = 1 << 16;

    private final OutputStream out;
    private final long seconds;
    private final StringBuilder checksums = new StringBuilder();

    /** Begins an archive with its description. */
    public ArchiveWriter(OutputStream out, ArchiveDescription description) throws IOException {
        this(out, description, Map.of());
    }

    /** Begins an archive with its description, which includes a summary of its contents. */
    public ArchiveWriter(OutputStream out, ArchiveDescription description, Map<String, ?> inventory)
            throws IOException {
        this.out = out;
        this.seconds = Instant.parse(description.taken()).getEpochSecond();
        add(ArchiveDescription.FILE, description.encode(inventory));
    }

    private void add(String name, byte[] content) throws IOException {
        add(name, content.length, new ByteArrayInputStream(content));
    }

    /** Adds a file; the stream must contain this many bytes. */
    public void add(String name, long bytes, InputStream content) throws IOException {
        var header = new TarHeader(name, bytes, seconds);
        out.write(header.encode());
        var digest = DigestUtils.getSha256Digest();
        var buffer = new byte[BUFFER_BYTES];
        for (long left = bytes; left > 0; ) {
            int read = content.read(buffer, 0, (int) Math.min(left, buffer.length));
            if (read < 0) {
                throw new EOFException(name + " is " + left + " bytes shorter than its declared size");
            }
            digest.update(buffer, 0, read);
            out.write(buffer, 0, read);
            left -= read;
        }
        out.write(new byte[header.padding()]);
        checksums.append(checksumLine(digest, name));
    }

    /** Completes the archive, which is invalid until then. */
    public void finish() throws IOException {
        add(CHECKSUMS, checksums.toString().getBytes(StandardCharsets.US_ASCII));
        out.write(new byte[2 * TarHeader.BLOCK]);
        out.flush();
    }

    static String checksumLine(MessageDigest digest, String name) {
        return HexFormat.of().formatHex(digest.digest()) + "  " + name + "\n";
    }
}
