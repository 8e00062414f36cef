package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the single-client latency of three requests in turn: a lock acquire, a write to an entry without copies,
 * and a write to an entry with a copy on every node. Each is sent directly to the responsible leader.
 */
final class CacheWrites {

    private static final int LINES = 64;
    private static final byte[] TOKEN = HttpResponse.name("token");

    /**
     * The latencies.
     *
     * @param localShare the share of local reads before the writes to shared entries: one half if every node had its
     *     copy
     */
    record Outcome(LatencyHistogram acquires, LatencyHistogram unshared, LatencyHistogram shared, double localShare) {

        /** Whether most of the shared entries actually had a copy on every node when they were written. */
        boolean isValid() {
            return acquires.total() > 0 && localShare > 0.45;
        }
    }

    private final CacheFixture fixture;
    private final List<HttpConnection> readers = new ArrayList<>();
    private final Map<Endpoint, HttpConnection> writers = new LinkedHashMap<>();
    private final List<Line> unshared = new ArrayList<>();
    private final List<Line> shared = new ArrayList<>();

    /** An entry, with a connection to its home. */
    private record Line(String key, HttpConnection writer, HttpRequest write, List<HttpRequest> reads) {}

    CacheWrites(CacheFixture fixture) {
        this.fixture = fixture;
    }

    Outcome run(Duration warmup, Duration measure) throws IOException {
        var acquires = new LatencyHistogram();
        var alone = new LatencyHistogram();
        var together = new LatencyHistogram();
        try (var locks = HoldfastRequests.connect(
                HoldfastRequests.leader(fixture.cluster().endpoints()))) {
            prepare();
            var session = HoldfastRequests.session(locks, "writer");
            long from = System.nanoTime() + warmup.toNanos();
            long until = from + measure.toNanos();
            var before = fixture.gets();
            for (int turn = 0; System.nanoTime() - until < 0; turn++) {
                long acquire = acquire(locks, session, turn % LINES);
                long one = write(unshared.get(turn % LINES));
                share(shared.get(turn % LINES));
                long other = write(shared.get(turn % LINES));
                if (System.nanoTime() - from >= 0) {
                    acquires.record(acquire);
                    alone.record(one);
                    together.record(other);
                }
            }
            return new Outcome(
                    acquires, alone, together, fixture.gets().since(before).localShare());
        } finally {
            readers.forEach(HttpConnection::close);
            writers.values().forEach(HttpConnection::close);
        }
    }

    private void prepare() throws IOException {
        for (int node = 0; node < fixture.nodes(); node++) {
            readers.add(fixture.connect(node));
        }
        for (int number = 0; number < LINES; number++) {
            unshared.add(line("alone-" + number));
            shared.add(line("shared-" + number));
        }
    }

    private Line line(String key) throws IOException {
        CacheFixture.expectWritten(readers.getFirst().exchange(fixture.write(key)));
        var home = fixture.homeOf(key);
        var writer =
                writers.computeIfAbsent(home, endpoint -> new HttpConnection(endpoint, CacheFixture.TIMEOUT_MILLIS));
        var reads = readers.stream().map(reader -> fixture.readOf(key)).toList();
        return new Line(key, writer, fixture.write(key), reads);
    }

    private static long acquire(HttpConnection locks, String session, int number) throws IOException {
        var path = "/api/v1/locks/bench-" + number;
        var acquire = HttpRequest.post(path + "/acquire", "{\"session\":\"" + session + "\"}");
        long began = System.nanoTime();
        var granted = HoldfastRequests.ask(locks, acquire, 200);
        long nanos = System.nanoTime() - began;
        var token = granted.text(TOKEN);
        var release = "{\"session\":\"" + session + "\",\"token\":\"" + token + "\"}";
        HoldfastRequests.ask(locks, HttpRequest.post(path + "/release", release), 200);
        return nanos;
    }

    private static long write(Line line) throws IOException {
        long began = System.nanoTime();
        var response = line.writer().exchange(line.write());
        long nanos = System.nanoTime() - began;
        CacheFixture.expectWritten(response);
        return nanos;
    }

    /** Reads the entry twice at each node, because a home stops handing out copies that are not read. */
    private void share(Line line) throws IOException {
        for (int reader = 0; reader < readers.size(); reader++) {
            for (int time = 0; time < 2; time++) {
                CacheFixture.expectValue(
                        readers.get(reader).exchange(line.reads().get(reader)));
            }
        }
    }
}
