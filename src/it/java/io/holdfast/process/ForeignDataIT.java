package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.harness.PackagedJar;
import io.holdfast.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A node whose data belongs to another user exits with a one-line error. Requires root to change the owner. */
@EnabledOnOs(OS.LINUX)
class ForeignDataIT {

    private static final int OTHER_USER = 12_345;

    @TempDir
    private Path work;

    @Test
    void emptyDirectoryOwnedByAnotherUserCausesAOneLineError() throws Exception {
        var data = Files.createDirectory(work.resolve("data"));

        assertThat(refusal(data, data))
                .contains(data + " belongs to user " + OTHER_USER, "holdfast.node.data-dir")
                .doesNotContain("chown");
    }

    /** The message must never suggest deleting the data. */
    @Test
    void fileOwnedByAnotherUserCausesAOneLineError() throws Exception {
        var data = Files.createDirectory(work.resolve("data"));
        var file = Files.writeString(data.resolve("identity.json"), "{}");

        assertThat(refusal(data, file))
                .contains(file + " belongs to user " + OTHER_USER, "chown -R 0 " + data)
                .doesNotContain("delete");
    }

    private String refusal(Path data, Path foreign) throws IOException, InterruptedException {
        assumeTrue(
                Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0),
                "only root can change the owner of a file");
        Files.setAttribute(foreign, "unix:uid", OTHER_USER);
        var output = work.resolve("output");
        var jar = PackagedJar.prepared();
        // Without the capability to override file permissions, root behaves like any other user.
        var command = new ArrayList<>(List.of("setpriv", "--bounding-set=-dac_override,-dac_read_search"));
        command.add(ProcessHandle.current().info().command().orElseThrow());
        command.addAll(jar.jvmOptions());
        command.addAll(List.of("-jar", jar.path().toString(), "--holdfast.node.data-dir=" + data));
        command.add("--server.port=" + Ports.free());
        command.add("--holdfast.node.peer-port=" + Ports.free());
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();

        assertThat(process.exitValue()).isEqualTo(77);
        assertThat(Files.readAllLines(output))
                .filteredOn(line -> !line.contains(" starting version="))
                .hasSize(1);
        return Files.readString(output);
    }
}
