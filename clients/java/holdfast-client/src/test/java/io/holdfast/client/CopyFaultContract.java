package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the reads of client processes with local copies while those processes, their links and their nodes fail. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
abstract class CopyFaultContract {

    private Path directory;
    private ServerCluster servers;
    private Holdfast holdfast;
    private SharedCache cache;
    private ReadFloors floors;
    private int lastReader;
    private long lastNumber;

    private final List<Reader> readers = new ArrayList<>();

    private record Reader(int number, Process process) {

        boolean is(Object client) {
            return client.toString().endsWith(":reader-" + number);
        }
    }

    abstract ServerCluster servers();

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        servers = servers();
        holdfast = servers.client().build();
        cache = holdfast.cache(CopyReader.CACHE);
        cache.createIfMissing(CacheSettings.defaults().clientCopies(true));
        floors = new ReadFloors(directory.resolve("floors"));
        // A node that has never run this code would confirm too slowly to show anything.
        IntStream.range(0, 10).forEach(round -> writeAll());
    }

    @AfterAll
    void stop() {
        if (holdfast != null) {
            holdfast.close();
        }
    }

    @AfterEach
    void noReadWasStale() throws Exception {
        for (var reader : readers) {
            reader.process().getOutputStream().close();
            if (!reader.process().waitFor(10, TimeUnit.SECONDS)) {
                reader.process().destroyForcibly().waitFor();
            }
        }
        readers.clear();
        assertEquals(0, floors.staleReads());
    }

    private Reader reader(Map<String, String> environment, String... nodes) throws IOException {
        int number = ++lastReader;
        var builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                CopyReader.class.getName(),
                directory.resolve("floors").toString(),
                Integer.toString(number),
                String.join(",", nodes));
        builder.environment().putAll(environment);
        builder.redirectErrorStream(true)
                .redirectOutput(Path.of("target", "reader-" + number + ".log").toFile());
        var reader = new Reader(number, builder.start());
        readers.add(reader);
        return reader;
    }

    /** Makes the clocks of a process run 1 % slow, if libfaketime is installed. */
    private static Map<String, String> slowClock() throws IOException {
        try (Stream<Path> directories = Files.list(Path.of("/usr/lib"))) {
            var library = directories
                    .map(path -> path.resolve("faketime/libfaketimeMT.so.1"))
                    .filter(Files::exists)
                    .findFirst();
            assertTrue(
                    library.isPresent() || !"required".equals(System.getProperty("holdfast.faketime")),
                    "libfaketime is missing");
            return library.map(path -> Map.of(
                            "LD_PRELOAD",
                            path.toString(),
                            "FAKETIME",
                            "+0 x0.99",
                            "FAKETIME_DONT_FAKE_MONOTONIC",
                            "0",
                            "FAKETIME_FORCE_MONOTONIC_FIX", // without it, the JVM's timed waits never end
                            "1"))
                    .orElse(Map.of());
        }
    }

    private void writeAll() {
        for (int key = 0; key < ReadFloors.KEYS; key++) {
            cache.put("r" + key, Content.text(Long.toString(++lastNumber)));
            floors.raise(key, lastNumber);
        }
    }

    private List<Object> holders(int key) {
        var line = servers.requests()
                .send(Request.get(Request.path("caches", CopyReader.CACHE, "entries", "r" + key, "line")));
        return line.json().objects("nodes").stream()
                .flatMap(node -> node.list("clients").stream())
                .toList();
    }

    private void awaitCopies(Reader... holders) {
        eventually(() -> IntStream.range(0, ReadFloors.KEYS)
                .mapToObj(this::holders)
                .allMatch(clients ->
                        Stream.of(holders).allMatch(reader -> clients.stream().anyMatch(reader::is))));
    }

    private void awaitReads(Reader reader) {
        long before = floors.reads(reader.number());
        eventually(() -> floors.reads(reader.number()) > before + 10 * ReadFloors.KEYS);
    }

    @Test
    @Order(1)
    void copiesFollowWritesAndAreReturnedAtShutdown() throws Exception {
        var first = reader(Map.of(), servers.addresses());
        var second = reader(Map.of(), servers.addresses());
        awaitCopies(first, second);

        IntStream.range(0, 30).forEach(round -> writeAll());

        awaitCopies(first);
        first.process().getOutputStream().close();
        assertEquals(0, first.process().waitFor());
        eventually(() -> holders(0).stream().noneMatch(first::is));
        awaitReads(second);
    }

    @Test
    @Order(2)
    void pausedKilledAndDisconnectedClientsReadNothingStale() throws Exception {
        try (var link = new TcpRelay(servers.addresses()[0])) {
            var paused = reader(Map.of(), servers.addresses());
            var killed = reader(Map.of(), servers.addresses());
            var disconnected = reader(slowClock(), link.address());
            awaitCopies(paused, killed, disconnected);

            Signals.send(paused.process(), "STOP");
            killed.process().destroyForcibly();
            link.cut();
            writeAll();

            for (int key = 0; key < ReadFloors.KEYS; key++) {
                assertEquals(List.of(), holders(key), "no later write waits for these clients");
            }
            Signals.send(paused.process(), "CONT");
            awaitReads(paused);
        }
    }

    @Test
    @Tag("prove")
    @Order(3)
    void clientsOfPausedAndKilledNodesReadNothingStale() throws Exception {
        var failing = servers.leader();
        var stranded = reader(Map.of(), servers.addresses()[failing]);
        var mobile = reader(Map.of(), servers.addresses());
        awaitCopies(stranded, mobile);

        Signals.send(servers.process(failing), "STOP");
        try {
            writeAll();
            awaitReads(mobile);
        } finally {
            Signals.send(servers.process(failing), "CONT");
        }
        awaitReads(stranded);
        awaitCopies(stranded, mobile);
        servers.process(failing).destroyForcibly();
        writeAll();

        awaitCopies(mobile);
        writeAll();
        awaitReads(mobile);
        servers.restartKilledNodes();
    }
}
