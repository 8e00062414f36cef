package io.holdfast.archive;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/** Reads an archive and verifies all of it, in constant memory. */
public final class ArchiveReader {

    /** The maximum size of a valid checksum list: the largest database has tens of thousands of files. */
    private static final int CHECKSUMS_BYTES_MAX = 16 << 20;

    private static final int SKIP_BYTES = 1 << 16;

    /** Receives the files of an archive, in order. Unread content is skipped. */
    public interface Visitor {

        void file(String name, long bytes, InputStream content) throws IOException;
    }

    /**
     * A verified archive.
     *
     * @param id a digest of all of its content; two archives with the same id are equal
     */
    public record Archive(ArchiveDescription description, String id) {}

    private final InputStream in;
    private final Visitor visitor;
    private final StringBuilder checksums = new StringBuilder();
    private @Nullable ArchiveDescription description;
    private long seconds = -1;

    private ArchiveReader(InputStream in, Visitor visitor) {
        this.in = in;
        this.visitor = visitor;
    }

    /**
     * Reads an archive. Its integrity is confirmed only when this method returns, so the visitor must be able to
     * discard anything it has stored.
     *
     * @throws DamagedArchiveException if the content is not what was written
     */
    public static Archive read(Path file, Visitor visitor) throws IOException {
        try (var in = new BufferedInputStream(Files.newInputStream(file))) {
            return read(in, visitor);
        }
    }

    static Archive read(InputStream in, Visitor visitor) throws IOException {
        return new ArchiveReader(in, visitor).archive();
    }

    private Archive archive() throws IOException {
        while (true) {
            var header = header();
            if (header.name().equals(ArchiveWriter.CHECKSUMS)) {
                return end(header);
            }
            var digest = DigestUtils.getSha256Digest();
            if (description == null) {
                description = description(header, digest);
            } else {
                file(header, digest);
            }
            skipPadding(header);
            checksums.append(ArchiveWriter.checksumLine(digest, header.name()));
        }
    }

    private TarHeader header() throws IOException {
        var block = in.readNBytes(TarHeader.BLOCK);
        if (block.length < TarHeader.BLOCK) {
            throw cutOff();
        }
        var header = TarHeader.decode(block);
        if (header == null || (seconds >= 0 && header.seconds() != seconds)) {
            throw new DamagedArchiveException(
                    description == null ? "it is not a backup archive" : "the header of one of its files is damaged");
        }
        seconds = header.seconds();
        return header;
    }

    private ArchiveDescription description(TarHeader header, MessageDigest digest) throws IOException {
        if (!header.name().equals(ArchiveDescription.FILE) || header.bytes() > ArchiveDescription.BYTES_MAX) {
            throw new DamagedArchiveException("it is not a backup archive");
        }
        var json = content(header);
        digest.update(json);
        return ArchiveDescription.decode(json);
    }

    private void file(TarHeader header, MessageDigest digest) throws IOException {
        var content = new DigestInputStream(new FileStream(in, header.bytes()), digest);
        visitor.file(header.name(), header.bytes(), content);
        var rest = new byte[SKIP_BYTES];
        while (content.read(rest) >= 0) {
            // read for the checksum
        }
    }

    private Archive end(TarHeader header) throws IOException {
        if (description == null || header.bytes() > CHECKSUMS_BYTES_MAX) {
            throw new DamagedArchiveException("its list of checksums is damaged");
        }
        var written = content(header);
        skipPadding(header);
        var listed = new String(written, StandardCharsets.US_ASCII);
        if (!listed.contentEquals(checksums)) {
            throw new DamagedArchiveException(difference(listed));
        }
        var end = in.readNBytes(2 * TarHeader.BLOCK);
        if (end.length < 2 * TarHeader.BLOCK) {
            throw cutOff();
        }
        if (!isZero(end) || in.read() >= 0) {
            throw new DamagedArchiveException("it has trailing data");
        }
        return new Archive(description, DigestUtils.sha256Hex(written));
    }

    /** Names the first file with a checksum mismatch. */
    private String difference(String listed) {
        var expected = listed.lines().toList();
        var found = checksums.toString().lines().toList();
        for (int i = 0; i < found.size(); i++) {
            if (i >= expected.size() || !expected.get(i).equals(found.get(i))) {
                return "the checksum of " + found.get(i).replaceFirst("^\\S+ +", "") + " does not match";
            }
        }
        return "its checksum list names files that are missing";
    }

    private byte[] content(TarHeader header) throws IOException {
        var content = in.readNBytes((int) header.bytes());
        if (content.length < header.bytes()) {
            throw cutOff();
        }
        return content;
    }

    private void skipPadding(TarHeader header) throws IOException {
        var padding = in.readNBytes(header.padding());
        if (padding.length < header.padding()) {
            throw cutOff();
        }
        if (!isZero(padding)) {
            throw new DamagedArchiveException("it has unexpected bytes after the file " + header.name());
        }
    }

    private static boolean isZero(byte[] bytes) {
        for (byte b : bytes) {
            if (b != 0) {
                return false;
            }
        }
        return true;
    }

    private static DamagedArchiveException cutOff() {
        return new DamagedArchiveException("it is truncated, so it was not saved completely");
    }

    /** The content of one file, which must not end before its announced length. */
    private static final class FileStream extends InputStream {

        private final InputStream in;
        private long left;

        private FileStream(InputStream in, long bytes) {
            this.in = in;
            this.left = bytes;
        }

        @Override
        public int read() throws IOException {
            var one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            if (left == 0) {
                return -1;
            }
            int read = in.read(buffer, offset, (int) Math.min(left, length));
            if (read < 0) {
                throw cutOff();
            }
            left -= read;
            return read;
        }
    }
}
