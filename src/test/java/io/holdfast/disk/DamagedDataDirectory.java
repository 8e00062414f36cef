package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.disk.LogRepair.Diagnosis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.assertj.core.api.AbstractThrowableAssert;

/** A node's data directory with one group, to be damaged and checked by {@link LogRepair}. */
final class DamagedDataDirectory {

    final Path dataDir;
    final GroupFiles files;

    DamagedDataDirectory(Path dataDir) throws IOException {
        this.dataDir = dataDir;
        this.files = new GroupFiles(dataDir.resolve("raft/group"));
    }

    Diagnosis examine(long durableIndex) {
        return LogRepair.examine(files.group, durableIndex, dataDir);
    }

    /** Asserts that the check rejects the directory with a complete message and changes nothing. */
    AbstractThrowableAssert<?, ?> assertRefused(long durableIndex, Path file) throws IOException {
        var before = contents();
        var refusal = assertThatThrownBy(() -> examine(durableIndex))
                .isInstanceOf(UnsafeStorageException.class)
                .hasMessageContaining(file.toString())
                .hasMessageContaining("move the content of")
                .hasMessageContaining(dataDir.toString());
        assertThat(contents()).isEqualTo(before);
        return refusal;
    }

    Map<String, Integer> contents() throws IOException {
        var contents = new TreeMap<String, Integer>();
        try (var all = Files.walk(files.group)) {
            for (var file : all.filter(Files::isRegularFile).toList()) {
                contents.put(file.toString(), Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return contents;
    }
}
