package io.holdfast.cli.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.holdfast.cli.core.Digests;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** Provides a backup in the server's format. It is ASCII, so that tests can edit and serve it as text. */
public final class Archives {

    private static final String DESCRIPTION = """
            {"cluster":"billing","taken":"2026-12-22T10:00:00Z","dataGroups":3,"inventory":{"caches":{"count":0},
             "queues":{"count":1,"items":7,"bytes":2048,"complete":true,
              "largest":[{"name":"jobs","items":7,"bytes":2048,"complete":true}]}}}""";

    private Archives() {}

    public static String whole() throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var tar = new TarArchiveOutputStream(bytes)) {
            var checksums = add(tar, "backup.json", DESCRIPTION) + add(tar, "coordination/snapshot", "locks");
            add(tar, "SHA256SUMS", checksums);
        }
        return bytes.toString(US_ASCII);
    }

    /** Returns the file's line for the list of checksums. */
    private static String add(TarArchiveOutputStream tar, String name, String text) throws IOException {
        var content = text.getBytes(US_ASCII);
        var entry = new TarArchiveEntry(name);
        entry.setSize(content.length);
        entry.setModTime(0);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
        return HexFormat.of().formatHex(Digests.sha256().digest(content)) + "  " + name + "\n";
    }
}
