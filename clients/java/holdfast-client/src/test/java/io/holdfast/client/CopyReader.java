package io.holdfast.client;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** A process that reads registers through local copies, one thread for each, until its input ends. */
final class CopyReader {

    static final String CACHE = "registers";

    private CopyReader() {}

    /** @param arguments the file of the {@link ReadFloors}, the number of this reader, and the addresses of nodes */
    public static void main(String[] arguments) throws IOException {
        var floors = new ReadFloors(Path.of(arguments[0]));
        int reader = Integer.parseInt(arguments[1]);
        try (var holdfast = Holdfast.builder()
                .nodes(arguments[2].split(","))
                .sessionName("reader-" + reader)
                .requestLimit(Duration.ofSeconds(30))
                .build()) {
            var cache = holdfast.cache(CACHE).withLocalCopies();
            for (int key = 0; key < ReadFloors.KEYS; key++) {
                int own = key;
                BackgroundTasks.daemons("reader")
                        .newThread(() -> read(cache, floors, reader, own))
                        .start();
            }
            System.in.readAllBytes();
        }
    }

    private static void read(SharedCache cache, ReadFloors floors, int reader, int key) {
        while (true) {
            long floor = floors.floor(key);
            try {
                var entry = cache.get("r" + key);
                floors.read(
                        reader,
                        key,
                        floor,
                        entry.map(found -> Long.parseLong(found.value().text())).orElse(0L));
            } catch (ClusterUnavailableException e) {
                // A read that fails returns nothing that could be stale.
            } catch (ClientClosedException e) {
                return;
            }
            LockSupport.parkNanos(5_000_000);
        }
    }
}
