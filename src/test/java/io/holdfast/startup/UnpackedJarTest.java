package io.holdfast.startup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@DisabledOnOs(OS.WINDOWS)
class UnpackedJarTest {

    @TempDir
    private Path work;

    @ParameterizedTest
    @ValueSource(strings = {"holdfast.jar", "holdfast.crc", "library.jar"})
    void fileIsWrittenAgainOnlyIfItIsDamagedOrMissing(String name) throws Exception {
        var jar = build("one");
        var file = load(jar).resolve(name);
        Files.setLastModifiedTime(file, FileTime.fromMillis(0));
        load(jar);
        assertThat(Files.getLastModifiedTime(file).toMillis()).isZero();

        Files.write(file, new byte[(int) Files.size(file)]);
        load(jar);
        Files.delete(file);
        load(jar);

        assertThat(file).isNotEmptyFile();
    }

    @Test
    void copyOfAnOlderBuildIsDeletedOnceItsProcessHasEnded() throws Exception {
        var jar = build("one");
        var copy = load(jar);
        var command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                Holder.class.getName(),
                jar.toString(),
                copy.getParent().toString());
        command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        var holder = command.start();
        try {
            assertThat(holder.inputReader(UTF_8).readLine()).isEqualTo("opened");
            load(jar);
            load(build("two"));
            Files.setLastModifiedTime(copy.resolve(".lock"), FileTime.fromMillis(0));
            load(build("three"));
            assertThat(copy).exists();
        } finally {
            holder.destroyForcibly().waitFor();
        }

        var foreign = Files.createDirectory(copy.resolveSibling(new UUID(0, 0).toString()));
        var previous = load(build("three"));
        load(build("two"));

        assertThat(copy).doesNotExist();
        assertThat(List.of(foreign, previous)).allMatch(Files::exists);
    }

    /** A path with a NUL character is as invalid as one that the locale cannot encode. */
    @Test
    void dataDirectoryIsUsedIfTheUserHasNoCache() throws IOException {
        var data = Files.setAttribute(Files.createDirectory(work.resolve("data")), "unix:mode", 02775);
        var arguments = List.of("--holdfast.node.data-dir=" + data);

        try (var copy = CacheLocations.unpack(build("one"), arguments, Map.of("XDG_CACHE_HOME", "\0"))) {
            assertThat(copy.jar()).startsWith(data);
        }
    }

    @Test
    void dataDirectoryWithLittleFreeSpaceGetsNoCopy() throws IOException {
        var sparse = work.resolve("large.jar");
        try (var file = new RandomAccessFile(sparse.toFile(), "rw")) {
            file.setLength(work.toFile().getUsableSpace() / 10);
        }
        var arguments = List.of("--holdfast.node.data-dir=" + work.resolve("data"));

        assertThatIOException()
                .isThrownBy(() -> CacheLocations.unpack(sparse, arguments, Map.of("XDG_CACHE_HOME", "\0")))
                .withMessageContaining("too little free space");
        assertThat(work.resolve("data")).isEmptyDirectory();
    }

    @Test
    void threeMostRecentArchivesAreKept() throws Exception {
        try (var copy = UnpackedJar.open(build("one"), work)) {
            var archives = new ArrayList<ClassArchive>();
            for (int heap = 1; heap <= 4; heap++) {
                var archive = new ClassArchive(copy, List.of("-Xmx" + heap + "g"));
                Files.writeString(pathIn(archive.jvmOption().replace("%p", "1")), "A\n");
                archive.write(arguments -> Files.copy(pathIn(arguments.get(2)), pathIn(arguments.get(3))));
                Files.setLastModifiedTime(pathIn(archive.jvmOption()), FileTime.fromMillis(heap * 1_000L));
                archives.add(archive);
            }

            assertThat(archives).map(ClassArchive::exists).containsExactly(false, true, true, true);
        }
    }

    @Test
    void longestClassListIsArchivedForTheSameJvmOptions() throws Exception {
        try (var copy = UnpackedJar.open(build("one"), work)) {
            var archive = new ClassArchive(copy, List.of("-Xmx1g"));
            archive.write(_ -> fail("no node has listed its classes"));
            var list = archive.jvmOption().replace("-XX:DumpLoadedClassList=", "");
            Files.writeString(Path.of(list.replace("%p", "1")), "A\n");
            Files.writeString(Path.of(list.replace("%p", "2")), "A\nB\nunfinished");

            archive.write(arguments -> Files.copy(pathIn(arguments.get(2)), pathIn(arguments.get(3))));

            assertThat(archive.jvmOption()).startsWith("-XX:SharedArchiveFile=");
            assertThat(pathIn(archive.jvmOption())).hasContent("A\nB\n");
            assertThat(copy.jar().getParent()).isDirectoryNotContaining("glob:**.classlist");
            assertThat(new ClassArchive(copy, List.of("-Xmx2g")).exists()).isFalse();
            Files.setLastModifiedTime(copy.jar(), FileTime.fromMillis(0));
            assertThat(new ClassArchive(copy, List.of("-Xmx1g")).exists()).isFalse();
        }
    }

    private static Path pathIn(String option) {
        return Path.of(option.substring(option.indexOf('=') + 1));
    }

    @Test
    void writableAncestorIsRefusedUnlessItIsSticky() throws IOException {
        var parent = work.resolve("cache");
        Files.setAttribute(work, "unix:mode", 0770);
        assertThatIOException().isThrownBy(() -> PrivateDirectory.in(parent)).withMessageContaining("another user");

        Files.setAttribute(work, "unix:mode", 01777);
        assertThat(PrivateDirectory.in(parent)).isEmptyDirectory();
    }

    @Test
    void openDirectoryAndLinkAreRefused() throws IOException {
        var directory = PrivateDirectory.in(work);
        Files.setAttribute(directory, "unix:mode", 01777);
        assertThatIOException().isThrownBy(() -> PrivateDirectory.in(work));

        Files.delete(directory);
        Files.createSymbolicLink(directory, Files.createTempDirectory(work, "other"));
        assertThatIOException().isThrownBy(() -> PrivateDirectory.in(work));
    }

    @Test
    void directoryOfAnotherUserIsRefused() throws IOException {
        assumeTrue(Files.getAttribute(work, "unix:uid").equals(0), "only root can change an owner");
        var directory = Files.setAttribute(PrivateDirectory.in(work), "unix:uid", 12_345);

        assertThatIOException().isThrownBy(() -> PrivateDirectory.in(work));
        assertThatIOException().isThrownBy(() -> PrivateDirectory.in(directory));
    }

    /** Asserts that the resources of a build can be loaded, and returns the directory of its copy. */
    private Path load(Path jar) throws Exception {
        try (var loader = UnpackedJar.open(jar, PrivateDirectory.in(work))) {
            assertThat(loader.getResourceAsStream("own.txt"))
                    .hasContent(jar.getFileName().toString());
            assertThat(loader.getResourceAsStream("library.txt")).hasContent("library");
            return loader.jar().getParent();
        }
    }

    private Path build(String name) throws IOException {
        var library = jar(Map.of("library.txt", "library".getBytes(UTF_8)));
        return Files.write(
                work.resolve(name),
                jar(Map.of("BOOT-INF/classes/own.txt", name.getBytes(UTF_8), "BOOT-INF/lib/library.jar", library)));
    }

    private static byte[] jar(Map<String, byte[]> entries) throws IOException {
        var bytes = new ByteArrayOutputStream();
        var manifest =
                new Manifest(new ByteArrayInputStream("Manifest-Version: 1.0\nStart-Class: A\n".getBytes(UTF_8)));
        try (var jar = new JarOutputStream(bytes, manifest)) {
            for (var entry : entries.entrySet()) {
                jar.putNextEntry(new ZipEntry(entry.getKey()));
                jar.write(entry.getValue());
            }
        }
        return bytes.toByteArray();
    }

    /** Uses a copy until its input ends. */
    static final class Holder {
        private Holder() {}

        static void main(String[] arguments) throws IOException {
            try (var _ = UnpackedJar.open(Path.of(arguments[0]), Path.of(arguments[1]))) {
                System.out.println("opened");
                var unused = System.in.read();
            }
        }
    }
}
