package io.holdfast.bench;

import java.io.IOException;
import java.util.List;

/**
 * Acquires and releases a Holdfast lock over HTTP.
 *
 * <p>It finds the leader and sends its requests there. After a 307 or 503 it finds the leader again and repeats the
 * request, which is safe because the node has not processed it. With an explicit session the acquire request stays the
 * same; an implicit session is opened by every acquire and ends with the release.
 */
final class HoldfastClient implements LockClient {

    private static final byte[] SESSION = HttpResponse.name("session");
    private static final byte[] TOKEN = HttpResponse.name("token");
    private static final byte[] STATE = HttpResponse.name("state");
    private static final byte[] LEADER = HttpResponse.name("leader");
    private static final byte[] NODES = HttpResponse.name("nodes");
    private static final byte[] CLIENT = HttpResponse.name("client");

    private static final int RETRIES_MAX = 100;
    private static final int TIMEOUT_MILLIS = 15_000;
    static final HttpRequest CLUSTER = HttpRequest.get("/api/v1/cluster");

    private final List<Endpoint> seeds;
    private final String lock;
    private final int ttlSeconds;
    private final boolean implicit;
    private final HttpConnection connection;

    private HttpRequest acquire;
    private HttpRequest keepAlive = CLUSTER;
    private String session = "";
    private String token = "";
    private int seed;
    private long retries;

    HoldfastClient(List<Endpoint> seeds, String lock, int ttlSeconds, boolean implicit) {
        this(seeds, "", lock, ttlSeconds, implicit);
    }

    /** @param key the API key; empty for none */
    HoldfastClient(List<Endpoint> seeds, String key, String lock, int ttlSeconds, boolean implicit) {
        this.seeds = seeds;
        this.lock = lock;
        this.ttlSeconds = ttlSeconds;
        this.implicit = implicit;
        this.connection = new HttpConnection(seeds.getFirst(), TIMEOUT_MILLIS, key);
        this.acquire = acquireBy("\"owner\":\"" + lock + "\",\"ttl\":\"" + ttlSeconds + "s\"");
    }

    @Override
    public void open() throws IOException {
        goToLeader();
        if (implicit) {
            return;
        }
        var request =
                HttpRequest.post("/api/v1/sessions", "{\"name\":\"" + lock + "\",\"ttl\":\"" + ttlSeconds + "s\"}");
        session = expect(201, request, SESSION);
        acquire = acquireBy("\"session\":\"" + session + "\"");
        keepAlive = HttpRequest.post("/api/v1/sessions/" + session + "/keepalive", "");
    }

    @Override
    public void acquire() throws IOException {
        HttpResponse response = send(acquire);
        token = response.text(TOKEN);
        if (response.status != 200 || token.isEmpty()) {
            throw new IOException("not granted: " + response);
        }
        if (implicit) {
            session = response.text(SESSION);
        }
    }

    @Override
    public void release() throws IOException {
        var request = HttpRequest.post(
                "/api/v1/locks/" + lock + "/release", "{\"session\":\"" + session + "\",\"token\":\"" + token + "\"}");
        HttpResponse response = send(request);
        if (response.status != 200 || !response.text(STATE).equals("RELEASED")) {
            throw new IOException("not released: " + response);
        }
    }

    @Override
    public void keepAlive() throws IOException {
        if (!implicit) {
            expect(200, keepAlive, SESSION);
        }
    }

    @Override
    public long retries() {
        return retries;
    }

    @Override
    public long connections() {
        return connection.opened();
    }

    @Override
    public void close() {
        try {
            if (!session.isEmpty()) {
                send(HttpRequest.delete("/api/v1/sessions/" + session));
            }
        } catch (IOException e) {
            // the session will expire
        }
        session = "";
        connection.close();
    }

    private HttpRequest acquireBy(String who) {
        return HttpRequest.post("/api/v1/locks/" + lock + "/acquire", "{" + who + "}");
    }

    private String expect(int status, HttpRequest request, byte[] field) throws IOException {
        HttpResponse response = send(request);
        String value = response.text(field);
        if (response.status != status || value.isEmpty()) {
            throw new IOException(request + ": " + response);
        }
        return value;
    }

    private HttpResponse send(HttpRequest request) throws IOException {
        for (int attempt = 0; attempt < RETRIES_MAX; attempt++) {
            HttpResponse response = connection.exchange(request);
            if (response.status == 307 && !response.location.isEmpty()) {
                connection.moveTo(Endpoint.of(response.location));
            } else if (response.status == 503) {
                HoldfastRequests.pause();
                goToLeader();
            } else {
                return response;
            }
            retries++;
        }
        throw new IOException("sent around " + RETRIES_MAX + " times: " + request);
    }

    /** Connects to the leader, or to the next node if this one does not know the leader. */
    private void goToLeader() throws IOException {
        try {
            HttpResponse response = connection.exchange(CLUSTER);
            String url = leaderUrl(response);
            if (response.status == 200 && !url.isEmpty()) {
                connection.moveTo(Endpoint.of(url));
                return;
            }
        } catch (IOException e) {
            if (seeds.size() == 1) {
                throw e;
            }
        }
        seed = (seed + 1) % seeds.size();
        connection.moveTo(seeds.get(seed));
    }

    /** The client address of the leader according to the response; "" if there is none. */
    static String leaderUrl(HttpResponse response) {
        String leader = response.text(LEADER);
        return leader.isEmpty() || leader.equals("null") ? "" : clientUrl(response, leader);
    }

    /** The client address of the node with this name; "" if the response has none. */
    static String clientUrl(HttpResponse response, String node) {
        int nodes = response.indexOf(NODES, 0);
        int member = nodes < 0 ? -1 : response.indexOf(HttpResponse.pattern("\"node\":\"" + node + "\""), nodes);
        return member < 0 ? "" : response.text(CLIENT, member);
    }
}
