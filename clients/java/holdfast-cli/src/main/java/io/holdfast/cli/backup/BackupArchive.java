package io.holdfast.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Digests;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Invocation;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;

/**
 * The summary of a verified backup, which is a tar archive that begins with its description and ends with checksums.
 *
 * @param groupBytes the size of each Raft group
 */
public record BackupArchive(Document description, SortedMap<String, Long> groupBytes) {

    private static final String DESCRIPTION = "backup.json";
    private static final String CHECKSUMS = "SHA256SUMS";

    /** Verifies a file, or standard input for {@code -}, in one pass, and prints its origin. */
    public static BackupArchive verify(Invocation invocation, String file) throws IOException {
        var name = file.equals("-") ? "standard input" : file;
        try (var input = invocation.shell().open(file)) {
            var archive = read(input, name);
            var origin = archive.description.texts("cluster", "taken", "dataGroups");
            invocation
                    .output()
                    .say(name
                            + " is whole: %s, saved at %s, with holdfast.data-groups=%s.".formatted(origin.toArray()));
            return archive;
        }
    }

    private static BackupArchive read(InputStream source, String name) throws IOException {
        var input = new BufferedInputStream(source);
        if (!begins(input)) {
            throw CommandFailure.failed(
                    name + " is not a backup: use another file, or decompress it first if it is compressed");
        }
        var hashes = new LinkedHashMap<String, String>();
        var groupBytes = new TreeMap<String, Long>();
        var description = "";
        var checksums = "";
        var digest = Digests.sha256();
        try (var tar = new TarArchiveInputStream(input)) {
            var content = new DigestInputStream(tar, digest);
            for (var entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
                var file = entry.getName();
                if (!entry.isCheckSumOK()) {
                    throw damaged(name, "the header of " + file);
                }
                switch (file) {
                    case DESCRIPTION -> description = new String(content.readAllBytes(), UTF_8);
                    case CHECKSUMS -> checksums = new String(content.readAllBytes(), UTF_8);
                    default -> {
                        long bytes = content.transferTo(OutputStream.nullOutputStream());
                        groupBytes.merge(file.split("/", 2)[0], bytes, Long::sum);
                    }
                }
                hashes.put(file, HexFormat.of().formatHex(digest.digest()));
            }
            // The program that writes to a pipe would fail if the rest were not read.
            input.transferTo(OutputStream.nullOutputStream());
        } catch (IOException _) {
            throw CommandFailure.failed(name + " is truncated: use another backup");
        }
        if (hashes.remove(CHECKSUMS) == null) {
            throw CommandFailure.failed(name + " is truncated (its checksums are missing): use another backup");
        }
        compare(hashes, checksums, name);
        return new BackupArchive(Document.parse(description.getBytes(UTF_8)), groupBytes);
    }

    /** Returns whether the input begins like a backup, without consuming it. */
    static boolean begins(BufferedInputStream input) throws IOException {
        input.mark(DESCRIPTION.length());
        var start = new String(input.readNBytes(DESCRIPTION.length()), UTF_8);
        input.reset();
        return start.equals(DESCRIPTION);
    }

    /** Checks that the list has exactly the files of the archive, with their hashes. */
    private static void compare(Map<String, String> hashes, String checksums, String name) {
        for (var line : checksums.lines().toList()) {
            var fields = line.split("  ", 2);
            if (fields.length < 2) {
                throw damaged(name, "its list of checksums");
            }
            if (!fields[0].equals(hashes.remove(fields[1]))) {
                throw damaged(name, fields[1]);
            }
        }
        if (!hashes.isEmpty()) {
            throw damaged(name, hashes.keySet().iterator().next());
        }
    }

    private static CommandFailure damaged(String name, String part) {
        return CommandFailure.failed(name + " is damaged: " + part + " failed verification; use another backup");
    }
}
