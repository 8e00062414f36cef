package io.holdfast.startup;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * An archive of loaded and linked classes (CDS) beside an {@link UnpackedJar}, which shortens the start of a JVM. While
 * there is none, each node lists the classes that it loads, and {@link #write} archives the longest list. The archive
 * contains no machine code, so it can be moved to a machine with another CPU.
 */
final class ClassArchive {

    private static final String ARCHIVE = ".jsa";
    private static final String LIST = ".classlist";

    /** An IDE and a terminal often start nodes with different JDKs or options, and each needs its own archive. */
    private static final int OTHER_ARCHIVES_MAX = 2;

    /** Runs a JVM with the options of the nodes, and throws unless it succeeds. */
    interface Jvm {
        void run(List<String> arguments) throws IOException, InterruptedException;
    }

    private final UnpackedJar copy;
    private final Path archive;

    /** @param jvmOptions the options of the nodes; the JVM accepts an archive only with those that created it */
    ClassArchive(UnpackedJar copy, List<String> jvmOptions) {
        this.copy = copy;
        // The JVM also compares the times of the jars.
        var times = files(".jar").map(jar -> jar.lastModified() / 1000).toList();
        var identity = System.getProperty("java.home") + Runtime.version() + jvmOptions + copy.jar() + times;
        this.archive = beside(UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)) + ARCHIVE);
    }

    /** The option with which a node uses the archive, or else lists its classes. */
    String jvmOption() {
        return exists() ? "-XX:SharedArchiveFile=" + archive : "-XX:DumpLoadedClassList=" + beside("%p" + LIST);
    }

    boolean exists() {
        return Files.exists(archive);
    }

    /** Writes the archive, unless no node has listed its classes, or another process is writing one. */
    void write(Jvm jvm) throws IOException, InterruptedException {
        try (var channel = UnpackedJar.openLockFile(beside("archive.lock"));
                var lock = channel.tryLock()) {
            var longest = files(LIST).max(Comparator.comparingLong(File::length));
            if (lock == null || exists() || longest.isEmpty()) {
                return;
            }
            // The node may still be appending to its list.
            var loaded = Files.readString(longest.get().toPath(), StandardCharsets.ISO_8859_1);
            var complete = loaded.substring(0, loaded.lastIndexOf('\n') + 1);
            var list = Files.writeString(beside("archived" + LIST), complete, StandardCharsets.ISO_8859_1);
            var written = beside("unfinished" + ARCHIVE);
            Files.deleteIfExists(written);
            // On Windows, files that a running node has open remain.
            files(ARCHIVE)
                    .sorted(Comparator.comparingLong(File::lastModified).reversed())
                    .skip(OTHER_ARCHIVES_MAX)
                    .forEach(File::delete);
            try {
                jvm.run(List.of(
                        "-Xshare:dump",
                        "-XX:+AOTClassLinking",
                        "-XX:SharedClassListFile=" + list,
                        "-XX:SharedArchiveFile=" + written,
                        "-cp",
                        copy.jar().toString()));
                // The JVM makes the file read-only, and Windows does not delete such files.
                var _ = written.toFile().setWritable(true);
                Files.move(written, archive, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                files(LIST).forEach(File::delete);
            }
        }
    }

    private Stream<File> files(String suffix) {
        return Stream.ofNullable(beside(".").toFile().listFiles((_, name) -> name.endsWith(suffix)))
                .flatMap(Stream::of)
                .sorted();
    }

    private Path beside(String name) {
        return copy.jar().resolveSibling(name);
    }
}
