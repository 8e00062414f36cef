package io.holdfast.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Measures the hit rate: reads a fixed number of seeded keys from an empty cache, and writes those that miss. */
final class CacheHits {

    static final int REQUESTS = 60_000;

    private static final int CLIENTS = 18;
    private static final long SEED = 20_250_922;

    private final CacheFixture fixture;

    CacheHits(CacheFixture fixture) {
        this.fixture = fixture;
    }

    /** Returns separate counts for the first and second half of the reads. */
    List<CacheFixture.Gets> run(Zipf zipf) throws IOException, InterruptedException {
        var draws = new ArrayList<Zipf>();
        for (int client = 0; client < CLIENTS; client++) {
            draws.add(zipf.seeded(SEED + client));
        }
        var halves = new ArrayList<CacheFixture.Gets>();
        for (int half = 0; half < 2; half++) {
            var before = fixture.gets();
            readAndFill(draws);
            halves.add(fixture.gets().since(before));
        }
        return halves;
    }

    private void readAndFill(List<Zipf> draws) throws IOException, InterruptedException {
        fixture.inParallel(CLIENTS, (connection, node, client) -> {
            var keys = draws.get(client);
            for (int request = 0; request < REQUESTS / 2 / CLIENTS; request++) {
                readOrFill(connection, node, keys.next());
            }
        });
    }

    private void readOrFill(HttpConnection connection, int node, int key) throws IOException {
        var response = connection.exchange(fixture.read(node, key));
        if (response.status == 404) {
            CacheFixture.expectWritten(connection.exchange(fixture.write(key)));
        } else {
            CacheFixture.expectValue(response);
        }
    }
}
