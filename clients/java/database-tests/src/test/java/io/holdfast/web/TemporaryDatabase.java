package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.client.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** A PostgreSQL server on loopback. Without PostgreSQL, the test is skipped unless {@code -Dholdfast.postgres=required}. */
public final class TemporaryDatabase implements AutoCloseable {

    /** PostgreSQL refuses to run as root. */
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

    private final int port = Ports.next();
    private final String password = UUID.randomUUID().toString();
    private final Path directory;
    private final Path binaries;

    public TemporaryDatabase(Path directory) throws IOException {
        this.directory = directory;
        var found = findBinaries();
        assumeTrue(
                found.isPresent() || "required".equals(System.getProperty("holdfast.postgres")),
                "PostgreSQL is not installed");
        binaries = found.orElseThrow(() -> new IllegalStateException("PostgreSQL is required; put initdb on the PATH"));
        var passwordFile = Files.writeString(directory.resolve("password"), password);
        if (IS_ROOT) {
            var nobody =
                    directory.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody");
            Files.setOwner(directory, nobody);
            Files.setOwner(passwordFile, nobody);
        }
        run("initdb", "--username=test", "--auth=password", "--pwfile=password", "--no-sync", "--no-locale");
        run("pg_ctl", "--log=server.log", "-o", "-F -h 127.0.0.1 -k '' -p " + port, "start");
    }

    private static Optional<Path> findBinaries() {
        var onPath = Stream.of(System.getenv("PATH").split(File.pathSeparator)).map(Path::of);
        var ofDebian = Stream.ofNullable(new File("/usr/lib/postgresql").listFiles())
                .flatMap(Stream::of)
                .map(version -> version.toPath().resolve("bin"));
        return Stream.concat(onPath, ofDebian)
                .filter(path -> Files.isExecutable(path.resolve("initdb")))
                .findFirst();
    }

    private void run(String program, String... arguments) throws IOException {
        var command = new ArrayList<String>(IS_ROOT ? List.of("runuser", "-u", "nobody", "--") : List.of());
        command.addAll(List.of(binaries.resolve(program).toString(), "--pgdata=data"));
        command.addAll(List.of(arguments));
        var output = directory.resolve(program + ".log");
        var process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.onExit().join().exitValue())
                .as(Files.readString(output))
                .isZero();
    }

    public String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=test&password=" + password;
    }

    @Override
    public void close() throws IOException {
        run("pg_ctl", "--mode=immediate", "stop");
    }
}
