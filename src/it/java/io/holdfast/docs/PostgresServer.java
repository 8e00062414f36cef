package io.holdfast.docs;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.Tool;
import io.holdfast.testing.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A temporary PostgreSQL instance that listens only on a Unix socket in its own directory. */
final class PostgresServer implements AutoCloseable {

    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

    /** PostgreSQL refuses to run as root. */
    private static final String UNPRIVILEGED_USER = "nobody";

    private final Path binaries = binaries();
    private final int port = Ports.free();
    private final Path directory;

    /** Starts the server. Skips the test if PostgreSQL is missing, unless {@code -Dholdfast.postgres=required}. */
    PostgresServer(Path directory) throws IOException {
        assumeTrue(
                "required".equals(System.getProperty("holdfast.postgres"))
                        || new Tool(binary("initdb")).isInstalled()
                        || Files.isExecutable(binaries.resolve("initdb")),
                "PostgreSQL is not installed");
        this.directory = directory;
        if (IS_ROOT) {
            var users = directory.getFileSystem().getUserPrincipalLookupService();
            Files.setOwner(directory, users.lookupPrincipalByName(UNPRIVILEGED_USER));
        }
        administer("initdb", "--username=test", "--auth=trust", "--no-sync", "--no-locale");
        var options = "-F -h '' -k '%s' -p %d".formatted(directory, port);
        administer("pg_ctl", "--log=" + directory.resolve("log"), "-o", options, "start");
    }

    /** Returns the directory of the PostgreSQL binaries, or an empty path if {@code PATH} is to be searched. */
    private static Path binaries() {
        var config = new Tool("pg_config");
        boolean useConfig = !new Tool("initdb").isInstalled() && config.isInstalled();
        return Path.of(useConfig ? config.run("--bindir").strip() : "");
    }

    private String binary(String name) {
        return binaries.resolve(name).toString();
    }

    private void administer(String program, String... arguments) {
        var prefix = IS_ROOT ? Stream.of("-u", UNPRIVILEGED_USER, "--", binary(program)) : Stream.<String>empty();
        var options = Stream.concat(Stream.of("--pgdata=" + directory.resolve("data")), Stream.of(arguments));
        new Tool(IS_ROOT ? "runuser" : binary(program))
                .run(Stream.concat(prefix, options).toArray(String[]::new));
    }

    /** Runs SQL that must succeed, and returns its rows. */
    String query(String sql) {
        return new Tool(binary("psql")).run("-XqAt", "-c", sql, connection()).strip();
    }

    /** Starts a {@code psql} that reads SQL from standard input and prints the SQLSTATE of each error. */
    Process connect(String variable) throws IOException {
        return new ProcessBuilder(binary("psql"), "-XqAt", "-v", "VERBOSITY=sqlstate", "-v", variable, connection())
                .redirectErrorStream(true)
                .start();
    }

    private String connection() {
        return "host='%s' port=%d user=test dbname=postgres options=--statement_timeout=120s"
                .formatted(directory, port);
    }

    @Override
    public void close() {
        administer("pg_ctl", "--mode=immediate", "stop");
    }
}
