package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.PackagedJar;
import io.holdfast.testing.Ports;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts a process that lacks something from the machine. Its settings are system properties, of which the last counts. */
@Tag(Lane.DELIVERY)
class MachineCheckIT {

    @TempDir
    private Path work;

    /** Each start also opens a log file whose name Spring Boot can resolve only once it has prepared the logging. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            server.port=TAKEN                                     |  1 | set server.port to another one
            management.server.port=TAKEN                          |  1 | set management.server.port to another one
            holdfast.node.peer-port=TAKEN                         |  1 | set holdfast.node.peer-port to another one
            holdfast.node.peer-port=HTTP                          |  1 | set holdfast.node.peer-port to another one
            holdfast.cluster.members=n1/127.0.0.1:TAKEN/http://n1 |  1 | peer port in holdfast.cluster.members
            holdfast.node.peer-host=192.0.2.1                     |  1 | set holdfast.node.peer-host to an address of
            server.address=192.0.2.1                              |  1 | set server.address to an address of
            java.io.tmpdir=file                                   |  1 | set -Djava.io.tmpdir to a directory
            os.arch=s390x                                         |  1 | cannot load the native library of RocksDB
            holdfast.node.data-dir=busy                           |  1 | stop it, or set holdfast.node.data-dir
            holdfast.node.data-dir=file                           | 74 | set holdfast.node.data-dir to a directory
            """)
    void startEndsWithOneLineAndLeavesNoData(String setting, int exitCode, String message) throws Exception {
        Files.createFile(work.resolve("file"));
        var temporary = Files.createDirectory(work.resolve("tmp"));
        var lock = Files.createDirectories(work.resolve("busy/raft/group")).resolve("in_use.lock");
        var output = work.resolve("output");
        var jar = PackagedJar.prepared();
        var command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        command.addAll(jar.jvmOptions());
        try (var taken = new ServerSocket(Ports.free(), 1, InetAddress.getLoopbackAddress());
                var otherNode = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                var _ = otherNode.lock()) {
            var http = Integer.toString(Ports.free());
            command.addAll(List.of(
                    "-Djava.io.tmpdir=" + temporary,
                    "-Dserver.port=" + http,
                    "-Dlogging.file.name=node-${PID}.log",
                    "-Dholdfast.cluster.members=n1/127.0.0.1:" + Ports.free() + "/http://127.0.0.1:" + http,
                    "-D" + setting.replace("TAKEN", "" + taken.getLocalPort()).replace("HTTP", http),
                    "-jar",
                    jar.path().toString()));
            var process = new ProcessBuilder(command)
                    .directory(work.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                assertThat(process.waitFor(Duration.ofMinutes(3))).isTrue();
            } finally {
                process.destroyForcibly();
            }

            var lines = Files.readAllLines(output);
            assertThat(lines)
                    .noneMatch(line -> line.startsWith("\tat "))
                    .last()
                    .asString()
                    .contains(message);
            assertThat(process.exitValue()).isEqualTo(exitCode);
            assertThat(work.resolve("node-" + process.pid() + ".log")).exists();
            assertThat(work.resolve("data")).doesNotExist();
            assertThat(temporary).isDirectoryNotContaining("glob:**/holdfast-native*");
        }
    }
}
