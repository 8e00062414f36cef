package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the image keeps RocksDB's native library only for its own platform. */
@DisabledOnOs(OS.WINDOWS)
class ContainerTrimTest {

    private static final List<String> LIBRARIES = List.of(
            "librocksdbjni-linux64.so",
            "librocksdbjni-linux64-musl.so",
            "librocksdbjni-linux-aarch64.so",
            "librocksdbjni-osx-arm64.jnilib",
            "librocksdbjni-win64.dll");

    @TempDir
    private Path libraries;

    private Path jar;

    @BeforeEach
    void pack() throws IOException {
        jar = libraries.resolve("rocksdbjni-11.8.1.jar");
        try (var out = new JarOutputStream(Files.newOutputStream(jar))) {
            for (var name : LIBRARIES) {
                add(out, name);
            }
            add(out, "org/rocksdb/RocksDB.class");
        }
    }

    private static void add(JarOutputStream out, String name) throws IOException {
        out.putNextEntry(new JarEntry(name));
        out.write(name.getBytes(StandardCharsets.UTF_8));
        out.closeEntry();
    }

    @Test
    void onlyTheNativeLibraryOfTheTargetPlatformIsKept() throws Exception {
        assertThat(trim("x86_64")).isZero();
        assertThat(names()).containsExactlyInAnyOrder("librocksdbjni-linux64.so", "org/rocksdb/RocksDB.class");
    }

    @Test
    void otherArchitecturesAreSelectedByTheirUnameName() throws Exception {
        assertThat(trim("aarch64")).isZero();
        assertThat(names()).containsExactlyInAnyOrder("librocksdbjni-linux-aarch64.so", "org/rocksdb/RocksDB.class");
    }

    @Test
    void withoutALibraryForTheMachineTheBuildFails() throws Exception {
        assertThat(trim("m68k")).isOne();
        assertThat(names()).hasSize(LIBRARIES.size() + 1);
    }

    private List<String> names() throws IOException {
        try (var file = new JarFile(jar.toFile())) {
            return file.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(JarEntry::getName)
                    .toList();
        }
    }

    private int trim(String machine) throws Exception {
        var builder = new ProcessBuilder("sh", "docker/trim", libraries.toString(), machine).inheritIO();
        var tools = Path.of(System.getProperty("java.home"), "bin");
        builder.environment().merge("PATH", tools.toString(), (path, first) -> first + ":" + path);
        return builder.start().waitFor();
    }
}
