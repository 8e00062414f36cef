package io.holdfast.disk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots in a group's directory. The consensus library keeps an MD5 file beside each and ignores a snapshot
 * without a readable one. So a missing MD5 file is written again if our own checksums prove that the snapshot is
 * intact.
 */
final class SnapshotDirectory {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDirectory.class);

    private static final Pattern NAME = Pattern.compile("snapshot\\.(\\d{1,18})_(\\d{1,18})");
    private static final String MD5 = ".md5";
    private static final String SET_ASIDE = ".corrupt";

    /**
     * One snapshot with the result of its check.
     *
     * @param damage a description of the damage; null if there is none
     */
    record Kept(Path file, long index, long term, @Nullable String damage) {

        boolean isSound() {
            return damage == null;
        }
    }

    private SnapshotDirectory() {}

    /** Checks all snapshots; returns the newest first. */
    static List<Kept> examine(Path directory) throws IOException {
        var kept = new ArrayList<Kept>();
        if (!Files.isDirectory(directory)) {
            return kept;
        }
        try (var files = Files.newDirectoryStream(directory, "snapshot.*")) {
            for (var file : files) {
                var name = file.getFileName().toString();
                var matcher = NAME.matcher(name);
                if (matcher.matches()) {
                    kept.add(examine(file, Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2))));
                }
            }
        }
        kept.sort(Comparator.comparingLong(Kept::index).reversed());
        return kept;
    }

    private static Kept examine(Path file, long term, long index) throws IOException {
        try {
            var contents = SnapshotFile.read(file);
            var header = contents.header();
            boolean named = header.term() == term && header.index() == index;
            return new Kept(
                    file,
                    index,
                    term,
                    named
                            ? StoreFiles.damage(StoreFiles.of(file), contents.databaseFiles())
                            : "its header does not match its file name");
        } catch (DamagedSnapshotException e) {
            return new Kept(file, index, term, e.reason());
        }
    }

    static void writeMissingMd5(Kept sound) throws IOException {
        if (writeMd5(sound.file())) {
            LOG.warn("missing snapshot digest written again: file={} index={}", md5Of(sound.file()), sound.index());
        }
    }

    /** Writes the MD5 file of a snapshot; returns whether it was missing. */
    static boolean writeMd5(Path file) throws IOException {
        var md5File = md5Of(file);
        var line = (md5(file) + " *" + file.getFileName() + "\n").getBytes(StandardCharsets.US_ASCII);
        if (Files.exists(md5File) && Arrays.equals(Files.readAllBytes(md5File), line)) {
            return false;
        }
        AtomicFile.write(md5File, out -> out.write(line));
        return true;
    }

    private static String md5(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return DigestUtils.md5Hex(in);
        }
    }

    /** Renames a damaged snapshot, so that it is not used but can still be inspected. */
    static void setAside(Kept damaged) throws IOException {
        var file = damaged.file();
        if (Files.exists(md5Of(file))) {
            setAside(md5Of(file));
        }
        setAside(file);
        if (Files.exists(StoreFiles.of(file))) {
            setAside(StoreFiles.of(file));
        }
        LOG.warn(
                "damaged snapshot set aside: file={}{} index={} reason={}",
                file,
                SET_ASIDE,
                damaged.index(),
                damaged.damage());
    }

    private static void setAside(Path file) throws IOException {
        AtomicFile.move(file, file.resolveSibling(file.getFileName() + SET_ASIDE));
    }

    private static Path md5Of(Path file) {
        return file.resolveSibling(file.getFileName() + MD5);
    }
}
