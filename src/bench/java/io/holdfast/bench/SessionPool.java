package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Many sessions of a Holdfast cluster, which are opened and kept alive over a few connections. */
final class SessionPool {

    private final Endpoint leader;
    private final Duration ttl;
    private final String[] sessions;
    private final AtomicLong kept = new AtomicLong();
    private final AtomicLong lost = new AtomicLong();
    private long turns;

    SessionPool(Endpoint leader, int count, Duration ttl) {
        this.leader = leader;
        this.ttl = ttl;
        this.sessions = new String[count];
    }

    void open(int locksEach) throws IOException, InterruptedException {
        HoldfastRequests.forEach(leader, 0, sessions.length, (connection, number) -> {
            sessions[number] = HoldfastRequests.session(connection, "s" + number, ttl);
            if (locksEach > 0) {
                HoldfastRequests.hold(connection, sessions[number], "s" + number, locksEach);
            }
        });
    }

    /** Sends a keepalive for each session every third of its TTL, evenly staggered, for the given duration. */
    void keepAlive(Duration time) throws IOException, InterruptedException {
        long gap = ttl.toNanos() / 3 / sessions.length;
        send(Math.toIntExact(time.toNanos() / gap), gap);
    }

    /** Sends keepalives back to back, to warm up the JIT compiler. */
    void burnIn(Duration time) throws IOException, InterruptedException {
        long until = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - until < 0) {
            send(sessions.length, 0);
        }
    }

    private void send(int count, long gap) throws IOException, InterruptedException {
        long began = System.nanoTime();
        HoldfastRequests.forEach(leader, 0, count, (connection, turn) -> {
            TimeUnit.NANOSECONDS.sleep(began + turn * gap - System.nanoTime());
            var path = "/api/v1/sessions/" + sessions[(int) ((turns + turn) % sessions.length)] + "/keepalive";
            var response = HoldfastRequests.send(connection, HttpRequest.post(path, ""));
            (response.status == 200 ? kept : lost).incrementAndGet();
        });
        turns += count;
    }

    long kept() {
        return kept.get();
    }

    long lost() {
        return lost.get();
    }

    void end() throws IOException, InterruptedException {
        HoldfastRequests.forEach(
                leader,
                0,
                sessions.length,
                (connection, number) ->
                        HoldfastRequests.send(connection, HttpRequest.delete("/api/v1/sessions/" + sessions[number])));
    }
}
