package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheResult;
import io.holdfast.cache.catalog.CacheCatalogResult;
import io.holdfast.core.Rejection;
import io.holdfast.core.Result;
import io.holdfast.docs.CapacityCodes;
import io.holdfast.election.ElectionResult;
import io.holdfast.lock.LockResult;
import io.holdfast.membergroup.MemberGroupResult;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.catalog.QueueCatalogResult;
import io.holdfast.security.apikey.ApiKeyResult;
import io.holdfast.semaphore.SemaphoreResult;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.web.server.LocalServerPort;

/** No operation replays a capacity rejection. A new problem code for a limit must be classified here. */
@EdgeTest
class TemporaryRejectionTest {

    /** Decided before a request reaches the log; {@code fence-limit} occurs only under the rules of earlier releases. */
    private static final Set<String> WITHOUT_RESULT = Set.of(
            "overloaded",
            "rate-limit",
            "wait-limit",
            "memory-full",
            "disk-full",
            "waiters-exhausted",
            "cache-waiters-exhausted",
            "streams-exhausted",
            "cache-lease-refused",
            "fence-limit");

    private static final Map<String, List<Result>> RESULTS = Map.ofEntries(
            Map.entry("session-limit", List.of(new Rejection.SessionsExhausted(1))),
            Map.entry(
                    "schedule-limit",
                    List.of(
                            new QueueResult.ScheduleRefused(QueueResult.ScheduleRefusal.SCHEDULES_MAX),
                            new QueueResult.ScheduleRefused(QueueResult.ScheduleRefusal.QUOTA))),
            Map.entry("lock-limit", List.of(new LockResult.Refused(LockResult.Reason.LOCKS_MAX))),
            Map.entry("session-lock-limit", List.of(new LockResult.Refused(LockResult.Reason.SESSION_LOCKS_MAX))),
            Map.entry(
                    "queue-full",
                    List.of(
                            new LockResult.Refused(LockResult.Reason.WAITERS_MAX),
                            sent(QueueResult.SendOutcome.QUEUE_FULL))),
            Map.entry(
                    "semaphore-limit",
                    List.of(
                            new SemaphoreResult.Refused(SemaphoreResult.Reason.SEMAPHORES_MAX),
                            new SemaphoreResult.Refused(SemaphoreResult.Reason.QUOTA))),
            Map.entry(
                    "session-permit-limit",
                    List.of(new SemaphoreResult.Refused(SemaphoreResult.Reason.SESSION_ROWS_MAX))),
            Map.entry(
                    "waiter-limit",
                    List.of(
                            new SemaphoreResult.Refused(SemaphoreResult.Reason.WAITERS_MAX),
                            new ElectionResult.Refused(ElectionResult.Reason.CANDIDATES_MAX))),
            Map.entry("election-limit", List.of(new ElectionResult.Refused(ElectionResult.Reason.ELECTIONS_MAX))),
            Map.entry(
                    "session-election-limit",
                    List.of(new ElectionResult.Refused(ElectionResult.Reason.SESSION_ROWS_MAX))),
            Map.entry("group-limit", List.of(new MemberGroupResult.Refused(MemberGroupResult.Reason.GROUPS_MAX))),
            Map.entry("member-limit", List.of(new MemberGroupResult.Refused(MemberGroupResult.Reason.MEMBERS_MAX))),
            Map.entry(
                    "session-member-limit",
                    List.of(new MemberGroupResult.Refused(MemberGroupResult.Reason.SESSION_ROWS_MAX))),
            Map.entry(
                    "key-limit",
                    List.of(
                            new ApiKeyResult.Refused(ApiKeyResult.Reason.LIVE_MAX),
                            new ApiKeyResult.Refused(ApiKeyResult.Reason.KEYS_MAX))),
            Map.entry("queue-limit", List.of(new QueueCatalogResult.Refused(QueueCatalogResult.Reason.QUEUES_MAX))),
            Map.entry("ids-exhausted", List.of(sent(QueueResult.SendOutcome.IDS_EXHAUSTED))),
            Map.entry("pause-limit", List.of(new QueueResult.Refused(QueueResult.Reason.PAUSED_GROUPS_MAX))),
            Map.entry("too-many-in-flight", List.of(new QueueResult.Refused(QueueResult.Reason.TOO_MANY_IN_FLIGHT))),
            Map.entry(
                    "cache-limit",
                    List.of(
                            new CacheCatalogResult.Refused(CacheCatalogResult.Reason.CACHES_MAX),
                            new CacheCatalogResult.Refused(CacheCatalogResult.Reason.QUOTA))),
            Map.entry("cache-full", ofCache(CacheResult.Reason.FULL)),
            Map.entry("store-behind", ofCache(CacheResult.Reason.BACKLOG)),
            Map.entry("purge-limit", ofCache(CacheResult.Reason.PURGES_MAX)));

    private final String name = "temporary-" + UUID.randomUUID();
    private final Http http;

    TemporaryRejectionTest(@LocalServerPort int port) {
        http = new Http(port);
    }

    private static Result sent(QueueResult.SendOutcome... outcomes) {
        return new QueueResult.Sent(Stream.of(outcomes)
                .map(outcome -> new QueueResult.Acceptance(outcome, 0))
                .toList());
    }

    private static List<Result> ofCache(CacheResult.Reason reason) {
        return List.of(
                new CacheResult.Refused(reason, 0),
                new CacheResult.Batched(List.of(new CacheResult.ItemResult(0, false, reason)), true, false));
    }

    @Test
    void everyCapacityRejectionIsTemporaryUnlessSomethingChanged() throws IOException {
        assertThat(Stream.concat(RESULTS.keySet().stream(), WITHOUT_RESULT.stream()))
                .containsExactlyInAnyOrderElementsOf(CapacityCodes.all());
        assertThat(RESULTS.values().stream().flatMap(List::stream)).allMatch(Result::isTemporary);
        assertThat(sent(QueueResult.SendOutcome.SENT, QueueResult.SendOutcome.QUEUE_FULL)
                        .isTemporary())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "queues/%s/messages",
                "queues/%s/messages/batch",
                "topics/%s/messages",
                "topics/%s/messages/batch"
            })
    void retryIsAppliedOnceAfterTheQueueHasRoom(String operation) {
        var queue = "/api/v1/queues/" + name;
        var settings = "{\"topic\":\"" + name + "\",\"messagesMax\":%d}";
        Supplier<Http.Answer> attempt = () -> http.post(
                "/api/v1/" + operation.formatted(name), "{\"messages\":[{\"body\":1}]}", Api.IDEMPOTENCY_KEY, name);
        http.put(queue, settings.formatted(1));
        http.post(queue + "/messages", "1");
        assertThat(attempt.get().text()).contains("queue-full");

        http.put(queue, settings.formatted(10));

        assertThat(attempt.get().text()).doesNotContain("queue-full");
        assertThat(attempt.get().header(Api.REPLAYED)).isEqualTo("true");
        assertThat(http.get(queue + "/stats").json().path("ready").asInt()).isEqualTo(2);
        http.delete(queue);
    }
}
