package io.holdfast.client;

import static io.holdfast.client.ProxiedClient.BODY;
import static io.holdfast.client.ProxiedClient.HOUR;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.PublicOperations.Action;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The {@link PublicOperations} that inspect and manage queues, groups and schedules. */
final class QueueManagementOperations {

    private static final QueueSettings DEFAULTS = QueueSettings.defaults();
    private static final Message MESSAGE = Message.of(BODY).group("a");
    private static final ScheduleSettings RARELY = ScheduleSettings.cron("0 0 29 2 *");

    private interface QueueTest {
        void run(ProxiedClient client, MessageQueue queue) throws Exception;
    }

    private final Map<String, Action<ProxiedClient>> tests;

    private QueueManagementOperations(Map<String, Action<ProxiedClient>> tests) {
        this.tests = tests;
    }

    static void addTo(Map<String, Action<ProxiedClient>> tests) {
        var operations = new QueueManagementOperations(tests);
        operations.settings();
        operations.lists();
        operations.messages();
        operations.schedules();
    }

    private void add(String method, QueueTest test) {
        tests.put(method, c -> test.run(c, c.holdfast.topic(c.name).subscribe(c.name, DEFAULTS.visibility(HOUR))));
    }

    private void settings() {
        add(
                "MessageQueue.update(QueueSettings)",
                (c, queue) -> c.call(() -> queue.update(DEFAULTS.groupMessagesMax(3)), () -> {
                    var settings = c.read("queues", "");
                    assertEquals(3, settings.number("groupMessagesMax", 0));
                    assertEquals(HOUR.toMillis(), settings.number("visibilityMillis", 0));
                }));
        add(
                "MessageQueue.update(Map)",
                (c, queue) -> c.call(
                        () -> queue.update(Collections.singletonMap("visibility", null)),
                        () -> assertEquals(30_000, c.read("queues", "").number("visibilityMillis", 0))));
        tests.put("SharedCache.update(CacheSettings)", c -> {
            var cache = c.holdfast.cache(c.name);
            cache.define(CacheSettings.defaults().ttl(HOUR));
            c.call(() -> cache.update(CacheSettings.defaults().jitter(3)), () -> {
                var settings = c.read("caches", "");
                assertEquals(3, settings.number("jitterPercent", 0));
                assertEquals(HOUR.toMillis(), settings.number("ttlMillis", 0));
            });
        });
    }

    private void lists() {
        add(
                "Holdfast.topics(String)",
                (c, queue) -> c.returns(List.of(new TopicSummary(c.name, 1, 0)), () -> c.holdfast.topics(c.name)));
        add("Holdfast.queues(QueueQuery)", (c, queue) -> {
            var query =
                    QueueQuery.all().search(c.name.substring(1)).sort("-dead").limit(5);
            c.returns(
                    List.of(c.name),
                    () -> c.holdfast.queues(query).stream()
                            .map(QueueSummary::name)
                            .toList());
        });
        add("MessageQueue.consumers()", (c, queue) -> {
            queue.send(MESSAGE);
            queue.receive(1, HOUR);
            var process = ProcessHandle.current().pid() + "@";
            c.call(
                    () -> {
                        while (queue.consumers().stream()
                                .noneMatch(row -> row.name().startsWith(process) && row.inFlight() == 1)) {
                            Waits.sleep(100); // a slow shard is left out
                        }
                    },
                    () -> {});
        });
    }

    private void messages() {
        add("MessageQueue.redrive(Collection)", (c, queue) -> {
            var ids = queue.sendAll(List.of(MESSAGE, MESSAGE));
            queue.receive(1, HOUR).get(0).bury("test");
            c.returns(List.of(ids.get(1)), () -> queue.redrive(ids));
        });
        add("MessageQueue.peek(String)", (c, queue) -> {
            var id = queue.send(MESSAGE);
            c.returns(Optional.of(new MessageStatus("ready", 0, 0, "", "")), () -> queue.peek(id));
        });
        add("MessageQueue.deliverNow(String)", (c, queue) -> {
            var id = queue.send(MESSAGE.delay(HOUR));
            c.call(
                    () -> queue.deliverNow(id),
                    () -> assertEquals(id, queue.receive(1, HOUR).get(0).id()));
        });
        add(
                "MessageQueue.pauseGroup(String, PauseScope)",
                (c, queue) ->
                        c.call(() -> queue.pauseGroup("a", PauseScope.SENDING), () -> assertPaused(true, false, c)));
        add(
                "MessageQueue.pauseGroup(String, PauseScope, Duration)",
                (c, queue) -> c.call(
                        () -> queue.pauseGroup("a", PauseScope.RECEIVING, HOUR), () -> assertPaused(false, true, c)));
        add("MessageQueue.resumeGroup(String)", (c, queue) -> {
            queue.pauseGroup("a", PauseScope.BOTH);
            c.call(() -> queue.resumeGroup("a"), () -> assertPaused(false, false, c));
        });
        add("MessageQueue.purgeGroup(String)", (c, queue) -> {
            queue.sendAll(List.of(MESSAGE, MESSAGE, MESSAGE.group("b")));
            c.returns(2L, () -> queue.purgeGroup("a"));
        });
    }

    private static void assertPaused(boolean sending, boolean receiving, ProxiedClient c) {
        var groups = c.read("queues", "/groups?paused=true").objects("groups");
        assertEquals(sending, groups.stream().anyMatch(group -> group.isTrue("sendingPaused")));
        assertEquals(receiving, groups.stream().anyMatch(group -> group.isTrue("receivingPaused")));
    }

    private void schedules() {
        add(
                "MessageQueue.schedule(String, ScheduleSettings, Message)",
                (c, queue) -> c.returns(
                        29,
                        () -> queue.schedule("s", RARELY, MESSAGE).next().get(0).getDayOfMonth()));
        add("MessageQueue.schedules()", (c, queue) -> c.returns(List.of(paused(queue)), queue::schedules));
        add("MessageQueue.pauseSchedule(String)", (c, queue) -> {
            queue.schedule("s", RARELY, MESSAGE);
            c.call(
                    () -> queue.pauseSchedule("s"),
                    () -> assertTrue(queue.schedule("s", RARELY, MESSAGE).isPaused()));
        });
        add("MessageQueue.resumeSchedule(String)", (c, queue) -> {
            var name = paused(queue).name();
            c.call(
                    () -> queue.resumeSchedule(name),
                    () -> assertFalse(queue.schedules().get(0).isPaused()));
        });
        add("MessageQueue.runSchedule(String)", (c, queue) -> {
            var name = paused(queue).name();
            c.call(
                    () -> queue.runSchedule(name),
                    () -> assertEquals(
                            BODY.text(), queue.receive(1, HOUR).get(0).body().text()));
        });
        add("MessageQueue.unschedule(String)", (c, queue) -> {
            var name = paused(queue).name();
            c.call(() -> assertTrue(queue.unschedule(name)), () -> assertFalse(queue.unschedule(name)));
        });
    }

    private static ScheduleStatus paused(MessageQueue queue) {
        return queue.schedule("a/b c", RARELY.paused(true), MESSAGE);
    }
}
