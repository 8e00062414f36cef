package io.holdfast.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** A hosts file that replaces DNS for the nodes of a cluster. */
public final class NameService {

    /** Longer than a node's DNS cache TTL. */
    public static final Duration PAST_THE_CACHE = Duration.ofMillis(5_500);

    private static final String LOCALHOST = "127.0.0.1 localhost\n";

    private final Path file;
    private final Path pipe;
    private final String entries;

    NameService(Path directory, List<String> nodes) {
        this.file = directory.resolve("hosts");
        this.pipe = directory.resolve("hosts.pipe");
        this.entries =
                nodes.stream().map(node -> "127.0.0.1 " + hostOf(node) + "\n").collect(Collectors.joining());
        heal();
    }

    static String hostOf(String node) {
        return node + ".holdfast.test";
    }

    String jvmOption() {
        return "-Djdk.net.hosts.file=" + file;
    }

    /** Makes lookups of the node names fail. */
    public void fail() {
        replace(LOCALHOST);
    }

    /** Makes lookups hang until the service is healed, by replacing the file with a named pipe that has no writer. */
    public void hang() {
        try {
            assertThat(new ProcessBuilder("mkfifo", pipe.toString())
                            .start()
                            .onExit()
                            .join()
                            .exitValue())
                    .isZero();
            Files.move(Files.createLink(file.resolveSibling("hosts.new"), pipe), file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void heal() {
        replace(LOCALHOST + entries);
        try {
            if (Files.exists(pipe)) {
                // Opening and closing the pipe for writing unblocks the pending lookups.
                FileChannel.open(pipe, StandardOpenOption.READ, StandardOpenOption.WRITE)
                        .close();
                Files.delete(pipe);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void replace(String content) {
        try {
            Files.move(
                    Files.writeString(file.resolveSibling("hosts.new"), content), file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
