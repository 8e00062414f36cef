package io.holdfast.startup;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.holdfast.cluster.NodeRuntime;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.UUID;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import org.springframework.util.FileSystemUtils;

/**
 * An unpacked copy of the executable jar: an ordinary jar with the application, and the libraries that its manifest names.
 * This JVM can load classes from it, and another can run it.
 *
 * <p>All processes of one build share a copy, and hold a shared lock on it. Of the unlocked copies of other builds, only
 * the most recently used one is kept.
 */
final class UnpackedJar extends URLClassLoader {

    private static final String CLASSES = "BOOT-INF/classes/";
    private static final String LIBRARIES = "BOOT-INF/lib/";
    private static final String LOCK = ".lock";
    private static final String COPY_NAMES = "????????-????-????-????-????????????";

    /** The application's files in META-INF, which stay at the top of the executable jar. Its services are the loader's. */
    private static final Pattern METADATA = Pattern.compile("META-INF/(?!MANIFEST\\.MF$|services/).*");

    static {
        registerAsParallelCapable();
    }

    private final Path jar;
    private final FileChannel lock;

    private UnpackedJar(Path jar, FileChannel lock) throws IOException {
        super(new URL[] {jar.toUri().toURL()}, getSystemClassLoader());
        this.jar = jar;
        this.lock = lock;
    }

    /** @param root an existing directory whose writers may run code in this process */
    static UnpackedJar open(Path file, Path root) throws IOException {
        try (var jar = new JarFile(file.toFile());
                var rootLock = openLockFile(root.resolve(LOCK));
                var _ = rootLock.lock()) {
            var copy = Files.createDirectories(root.toAbsolutePath().resolve(fingerprint(jar)));
            // The time of the lock file is that of the last use.
            openLockFile(copy.resolve(LOCK)).close();
            Files.setLastModifiedTime(
                    copy.resolve(LOCK),
                    FileTime.from(NodeRuntime.PROCESS.clock().instant()));
            otherCopies(root, copy).stream().skip(1).forEach(UnpackedJar::deleteIfUnused);
            try {
                var application = unpack(jar, copy);
                return new UnpackedJar(
                        application,
                        openLockFile(copy.resolve(LOCK))
                                .lock(0, Long.MAX_VALUE, true)
                                .channel());
            } catch (IOException e) {
                // A partial copy may have filled the disk.
                deleteIfUnused(copy);
                throw e;
            }
        }
    }

    /** The jar to run with {@code java -jar}. It remains at least until this object is closed. */
    Path jar() {
        return jar;
    }

    /** Derives a name from the checksums in the jar's directory. */
    private static String fingerprint(JarFile jar) {
        var identity = new StringBuilder();
        jar.stream().forEach(entry -> identity.append(entry.getName()).append(entry.getCrc()));
        return UUID.nameUUIDFromBytes(identity.toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** The most recently used comes first. A directory without a lock file is not a copy. */
    private static List<Path> otherCopies(Path root, Path own) throws IOException {
        try (var entries = Files.newDirectoryStream(root, COPY_NAMES)) {
            return StreamSupport.stream(entries.spliterator(), false)
                    .filter(copy -> !own.endsWith(copy.getFileName()) && Files.exists(copy.resolve(LOCK)))
                    .sorted(Comparator.comparingLong(
                            copy -> -copy.resolve(LOCK).toFile().lastModified()))
                    .toList();
        }
    }

    private static void deleteIfUnused(Path copy) {
        try {
            try (var channel = openLockFile(copy.resolve(LOCK))) {
                if (channel.tryLock() == null) {
                    return;
                }
            }
            FileSystemUtils.deleteRecursively(copy);
        } catch (IOException _) {
            // A copy that cannot be deleted only takes space.
        }
    }

    /** Writes the files that are missing or damaged, as after a kill or a power cut, and returns the application's jar. */
    private static Path unpack(JarFile jar, Path copy) throws IOException {
        var libraries = new ArrayList<String>();
        for (var entry : jar.stream().toList()) {
            if (entry.getName().startsWith(LIBRARIES) && !entry.isDirectory()) {
                var library = copy.resolve(Path.of(entry.getName()).getFileName());
                if (checksum(library) != entry.getCrc()) {
                    try (var content = jar.getInputStream(entry)) {
                        Files.copy(content, library, StandardCopyOption.REPLACE_EXISTING);
                    }
                }
                libraries.add(copy.toUri().relativize(library.toUri()).toASCIIString());
            }
        }
        var application = copy.resolve("holdfast.jar");
        var recorded = copy.resolve("holdfast.crc");
        if (!Files.exists(recorded) || !Arrays.equals(Files.readAllBytes(recorded), checksumText(application))) {
            writeApplication(jar, libraries, application);
            Files.write(recorded, checksumText(application));
        }
        return application;
    }

    private static void writeApplication(JarFile jar, List<String> libraries, Path file) throws IOException {
        var manifest = new Manifest(jar.getManifest());
        var attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MAIN_CLASS, attributes.getValue("Start-Class"));
        attributes.put(Attributes.Name.CLASS_PATH, String.join(" ", libraries));
        // Another process may be reading the existing file, so it is not overwritten.
        Files.deleteIfExists(file);
        try (var out = new JarOutputStream(new BufferedOutputStream(Files.newOutputStream(file)), manifest)) {
            out.setLevel(Deflater.NO_COMPRESSION);
            var written = new HashSet<>(List.of(""));
            for (var entry : jar.stream().toList()) {
                boolean isClass = entry.getName().startsWith(CLASSES);
                var name = entry.getName().substring(isClass ? CLASSES.length() : 0);
                if ((isClass || METADATA.matcher(name).matches()) && written.add(name)) {
                    var renamed = new ZipEntry(name);
                    renamed.setTime(entry.getTime());
                    out.putNextEntry(renamed);
                    try (var content = jar.getInputStream(entry)) {
                        content.transferTo(out);
                    }
                }
            }
        }
    }

    private static byte[] checksumText(Path file) throws IOException {
        return Long.toString(checksum(file)).getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns -1 if the file does not exist. */
    private static long checksum(Path file) throws IOException {
        if (!Files.exists(file)) {
            return -1;
        }
        try (var content = new CheckedInputStream(Files.newInputStream(file), new CRC32())) {
            content.transferTo(OutputStream.nullOutputStream());
            return content.getChecksum().getValue();
        }
    }

    static FileChannel openLockFile(Path file) throws IOException {
        return FileChannel.open(file, CREATE, READ, WRITE);
    }

    @Override
    public void close() throws IOException {
        try (lock) {
            super.close();
        }
    }
}
