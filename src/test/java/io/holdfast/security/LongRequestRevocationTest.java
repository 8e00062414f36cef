package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import io.holdfast.web.Http;
import io.holdfast.web.Http.Answer;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.load.LoadLimit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** No request that waits or streams delivers anything after its key was revoked. */
@SecuredTest
class LongRequestRevocationTest {

    private static final String V1 = "/api/v1/";
    private static final String WAIT = "{\"owner\":\"w\",\"wait\":\"40s\"}";

    private final LoadLimit load;
    private final Tenant admin;
    private final Tenant tenant;
    private final Map<String, Future<Answer>> polls = new LinkedHashMap<>();
    private final List<Future<Answer>> streams = new ArrayList<>();

    LongRequestRevocationTest(
            @Autowired InMemoryCoordinationGroup consensus, @Autowired LoadLimit load, @LocalServerPort int port) {
        consensus.lead();
        this.load = load;
        admin = Tenant.admin(new Http(port));
        tenant = admin.with("writer");
    }

    @Test
    void revocationEndsEveryLongRequest() throws Exception {
        var holder = admin.session();
        var held = "{\"session\":\"" + holder + "\",\"owner\":\"h\"}";
        succeeded(admin.put(V1 + "queues/revoked", "{}"));
        succeeded(admin.put(V1 + "caches/revoked", "{}"));
        succeeded(admin.put(V1 + "semaphores/revoked", "{\"permits\":1}"));
        succeeded(admin.post(V1 + "locks/revoked/acquire", held));
        succeeded(admin.post(V1 + "semaphores/revoked/acquire", held));
        succeeded(admin.post(V1 + "elections/revoked/campaign", held.replace("owner", "candidate")));
        admin.get(V1 + "caches/revoked/entries/secret", "Prefer", "wait=1");
        startLongRequests();
        Eventually.until(() -> load.requests() >= polls.size() + streams.size()
                || polls.values().stream().anyMatch(Future::isDone));

        succeeded(admin.delete(V1 + "keys/" + tenant.key()));
        Thread.sleep(1_050); // the documented delay
        succeeded(admin.post(V1 + "queues/revoked/messages", "\"secret\""));
        succeeded(admin.put(V1 + "caches/revoked/entries/secret", "1"));
        succeeded(admin.post(V1 + "locks/revoked.secret/acquire", held));
        succeeded(admin.delete(V1 + "sessions/" + holder));

        for (var poll : polls.entrySet()) {
            var answer = poll.getValue().get(30, TimeUnit.SECONDS);
            assertThat(answer.status())
                    .as("%s: %s", poll.getKey(), answer.text())
                    .isEqualTo(401);
            assertThat(answer.detail()).contains("revoked");
            assertThat(answer.headers().map()).containsKey("holdfast-node").doesNotContainKey("etag");
        }
        for (var stream : streams) {
            assertThat(stream.get(30, TimeUnit.SECONDS).text()).doesNotContain("secret");
        }
        var kept = admin.post(V1 + "queues/revoked/receive?raw=true", "");
        assertThat(kept.header("Holdfast-Attempt")).isEqualTo("1");
    }

    private void startLongRequests() {
        post("queues/revoked/receive", "{\"wait\":\"20s\"}");
        post("locks/acquire-all?poll=6s", "{\"owner\":\"m\",\"wait\":\"40s\",\"locks\":[{\"name\":\"revoked\"}]}");
        Map.of(
                        "locks/revoked/acquire", WAIT,
                        "semaphores/revoked/acquire", WAIT,
                        "elections/revoked/campaign", WAIT.replace("owner", "candidate"))
                .forEach((path, body) -> {
                    var ticket = succeeded(tenant.post(V1 + path + "?poll=0s", body.replace("\"w\"", "\"t\"")));
                    var owner = path.startsWith("locks") ? "" : path.substring(0, path.lastIndexOf('/') + 1);
                    get(owner + "tickets/" + ticket.string("ticket") + "?wait=6s");
                    post(path + "?poll=6s", body);
                });
        for (var watched : List.of("elections/revoked", "groups/revoked")) {
            get(watched + "?wait=6s&after=" + tenant.get(V1 + watched).string("version"));
        }
        get("caches/revoked/view?wait=6s&after="
                + tenant.get(V1 + "caches/revoked/view").string("state"));
        get("caches/revoked/entries/secret", "Prefer", "wait=6");
        for (var feed : List.of(
                "events?prefix=revoked.&", "caches/revoked/events?", "sessions/" + tenant.session() + "/events?")) {
            get(feed + "wait=6s&since=" + tenant.get(V1 + feed + "wait=0s").string("last"));
            streams.add(start(() -> tenant.get(V1 + feed + "wait=0s", "Accept", "text/event-stream")));
        }
    }

    private void get(String path, String... headers) {
        polls.put(path, start(() -> tenant.get(V1 + path, headers)));
    }

    private void post(String path, String body) {
        polls.put(path, start(() -> tenant.post(V1 + path, body)));
    }

    private static Future<Answer> start(Supplier<Answer> request) {
        return CompletableFuture.supplyAsync(request, Thread::startVirtualThread);
    }

    private static Answer succeeded(Answer answer) {
        assertThat(answer.status()).as(answer.text()).isBetween(200, 204);
        return answer;
    }
}
