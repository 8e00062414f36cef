package io.holdfast.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Other users cannot read a node's data, whoever has created its directory. */
@EnabledOnOs(OS.LINUX)
class NodeDirectoryTest {

    @TempDir
    private Path parent;

    @Test
    void newDirectoryIsPrivate() throws IOException {
        NodeDirectory.create(parent.resolve("data/n1"));

        assertThat(mode(parent.resolve("data/n1"))).endsWith("0");
    }

    @ParameterizedTest
    @CsvSource({"755, lost+found, 700, 750", "2775, audit, 755, 2770", "1777, audit, 755, 1777", "755, www, 755, 755"})
    void existingDirectoryBecomesPrivateUnlessOthersUseIt(String mode, String entry, String entryMode, String expected)
            throws IOException {
        var data = directory(parent.resolve("data"), mode);
        var raft = directory(data.resolve("raft"), "755");
        directory(data.resolve(entry), entryMode);

        NodeDirectory.create(data);

        assertThat(mode(data)).isEqualTo(expected);
        assertThat(mode(raft)).isEqualTo("750");
    }

    private static Path directory(Path path, String mode) throws IOException {
        return Files.setAttribute(Files.createDirectory(path), "unix:mode", Integer.parseInt(mode, 8));
    }

    private static String mode(Path path) throws IOException {
        return Integer.toOctalString((int) Files.getAttribute(path, "unix:mode") & 07777);
    }
}
