package io.holdfast.spring;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.client.FakeNode;
import io.holdfast.client.FakeNode.Answer;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.autoproxy.BeanNameAutoProxyCreator;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests queues that have schedules and several listener methods. */
@Timeout(180)
class ScheduleRouterTest {

    private static final Pattern DELAY = Pattern.compile("\"delay\":\"(\\d+)ms\"");

    record Scheduled(Queue<String> calls) {

        @QueueListener(value = "jobs", id = "refresh")
        @QueueSchedule(name = "refresh", every = "1s")
        void refresh(ReceivedMessage message) {
            calls.add("refresh for " + message.id());
        }

        @QueueListener(value = "jobs", id = "purge", timeout = "${purge.timeout:1h}")
        @QueueSchedule(name = "purge", cron = "0 0 3 1 7 *")
        void purge(ReceivedMessage message) {
            calls.add("purge for " + message.id());
            Waits.sleep(message.id().startsWith("hanging") ? 600_000 : 0);
        }
    }

    record Plain(Queue<String> calls) {

        @QueueListener(value = "jobs", id = "plain", batch = 5)
        void work(List<ReceivedMessage> messages) {
            messages.forEach(message -> calls.add("work for " + message.id()));
        }
    }

    static class SecondPurge {
        @QueueListener("jobs")
        @QueueSchedule(name = "purge", cron = "0 0 3 1 7 *")
        void purgeFiles() {}
    }

    static class Disabled {
        @QueueListener(value = "jobs", id = "disabled")
        @QueueSchedule(name = "disabled", cron = "-")
        void run() {}
    }

    record Closing(Queue<String> calls) {
        @QueueListener("jobs")
        @QueueSchedule(name = "close-${market}", cron = "0 0 18 * * *")
        void close(ReceivedMessage message) {
            calls.add(message.id());
        }
    }

    interface Job {
        void accept(ReceivedMessage message);
    }

    record Purge(Queue<String> calls) implements Job {
        @Override
        @QueueListener("jobs")
        @QueueSchedule(name = "purge", cron = "0 0 3 1 7 *")
        public void accept(ReceivedMessage message) {
            calls.add("purge for " + message.id());
        }
    }

    record Refresh(Queue<String> calls) implements Job {
        @Override
        @QueueListener("jobs")
        @QueueSchedule(name = "refresh", every = "1s")
        public void accept(ReceivedMessage message) {
            calls.add("refresh for " + message.id());
        }
    }

    @AutoClose
    private final CapturedLog log = new CapturedLog(WaitingMessages.class);

    @AutoClose
    private final FakeNode node = new FakeNode();

    private final Queue<String> calls = new ConcurrentLinkedQueue<>();
    private final Queue<Map<String, ?>> ready = new ConcurrentLinkedQueue<>();
    private final ApplicationContextRunner application =
            Applications.connectedTo(node.address()).withBean(Scheduled.class, () -> new Scheduled(calls));

    ScheduleRouterTest() throws IOException {}

    /** Delivers as many messages as a receive requests. */
    @BeforeEach
    void serveQueue() {
        for (var operation : List.of("/receive", "/settle")) {
            node.on(operation, call -> {
                Waits.sleep(20);
                int max = call.text().contains("\"max\":5") ? 5 : call.text().contains("\"max\"") ? 1 : 0;
                var messages = Stream.generate(ready::poll)
                        .limit(max)
                        .filter(Objects::nonNull)
                        .toList();
                return Answer.json(200, Map.of("outcomes", call.outcomes(), "messages", messages));
            });
        }
    }

    private void send(String id, String schedule) {
        var attributes = schedule.isEmpty() ? Map.of() : Map.of("schedule", schedule);
        ready.add(Map.of("id", id, "receipt", id, "attributes", attributes));
    }

    private String failureOf(String id) {
        Callable<Optional<String>> failure = () -> node.calls.stream()
                .map(call -> call.target() + call.text())
                .filter(request -> request.contains(id) && request.contains("reason"))
                .findFirst();
        return await().atMost(Duration.ofMinutes(2))
                .until(failure, Optional::isPresent)
                .orElseThrow();
    }

    @Test
    void eachMessageRunsTheMethodOfItsScheduleOrElseOneWithoutSchedules() {
        var expected = new ArrayList<String>();
        for (int number = 0; number < 10; number++) {
            send("r" + number, "refresh");
            send("p" + number, "purge");
            send("w" + number, number % 2 == 0 ? "" : "undeclared");
            expected.addAll(List.of("refresh for r" + number, "purge for p" + number, "work for w" + number));
        }
        application.withBean(Plain.class, () -> new Plain(calls)).run(context -> eventually(() -> calls.size() == 30));
        assertThat(calls).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void messageWithoutAMethodFails() {
        send("of-nobody", "");
        application.run(context -> assertThat(failureOf("of-nobody")).contains("no running listener method"));
        assertThat(calls).isEmpty();
    }

    @Test
    void soleMethodGetsAllMessagesButThoseThatAnotherMethodHasDeclared() {
        for (var schedule : List.of("deleted", "purge")) {
            var attributes = Map.of("schedule", schedule, "schedule-declared", "true");
            ready.add(Map.of("id", schedule, "receipt", schedule, "attributes", attributes));
        }
        var own = Purge.class.getName() + ".accept";
        Map.of("own", own, "namesake", "com.example.Purge.accept")
                .forEach((id, method) ->
                        sendDeclared(id, Map.of("schedule-method", method, "schedule-template", "purge")));
        send("undeclared", "purge");
        send("api", "other");
        send("plain", "");
        Applications.connectedTo(node.address())
                .withBean(Purge.class, () -> new Purge(calls))
                .run(context -> eventually(() -> calls.contains("purge for plain")));
        assertThat(calls)
                .containsExactly(
                        "purge for purge", "purge for own", "purge for undeclared", "purge for api", "purge for plain");
        assertThat(failureOf("namesake")).contains("no running listener method");
        assertThat(failureOf("deleted")).contains("no running listener method");
        assertThat(node.calls("/schedules/purge").get(0).text())
                .contains("\"schedule-declared\":\"true\"", "\"schedule-method\":\"" + own + '"');
    }

    @Test
    void methodRunsForItsSchedulesOfOtherInstancesButNotForAFormerName() {
        var method = Closing.class.getName() + ".close";
        sendDeclared("shut-eu", Map.of("schedule-method", method, "schedule-template", "shut-${market}"));
        sendDeclared("no-template", Map.of("schedule-method", method));
        sendDeclared("close-us", Map.of("schedule-method", method, "schedule-template", "close-${market}"));
        Applications.connectedTo(node.address())
                .withPropertyValues("market=eu")
                .withBean(Closing.class, () -> new Closing(calls))
                .run(context -> eventually(() -> calls.contains("close-us")));
        assertThat(calls).containsExactly("close-us");
        assertThat(failureOf("shut-eu")).contains("no running listener method");
        assertThat(failureOf("no-template")).contains("no running listener method");
        assertThat(node.calls("/schedules/close-eu").get(0).text())
                .contains("\"schedule-method\":\"" + method + '"', "\"schedule-template\":\"close-${market}\"");
    }

    private void sendDeclared(String schedule, Map<String, String> declaration) {
        var attributes = new HashMap<>(declaration);
        attributes.putAll(Map.of("schedule", schedule, "schedule-declared", "true"));
        ready.add(Map.of("id", schedule, "receipt", schedule, "attributes", attributes));
    }

    @Test
    void proxiesWithOneInterfaceHaveDifferentMethods() {
        var expected = new ArrayList<String>();
        for (int number = 0; number < 20; number++) {
            send("r" + number, "refresh");
            expected.add("refresh for r" + number);
        }
        send("of-nobody", "");
        var proxies = new BeanNameAutoProxyCreator();
        proxies.setBeanNames("purge", "refresh");
        Applications.connectedTo(node.address())
                .withBean(BeanNameAutoProxyCreator.class, () -> proxies)
                .withBean("purge", Purge.class, () -> new Purge(calls))
                .withBean("refresh", Refresh.class, () -> new Refresh(calls))
                .run(context -> eventually(() -> ready.isEmpty() && calls.size() >= expected.size()));
        assertThat(calls).containsExactlyInAnyOrderElementsOf(expected);
    }

    @ParameterizedTest
    @CsvSource({"plain, ''", "purge, purge"})
    void messageOfAStoppedListenerWaitsWhileTheOthersContinue(String listener, String schedule) {
        sendAttempt("m", schedule, 90);
        send("r", "refresh");
        withStopped(listener).withBean(Disabled.class).run(context -> {
            eventually(() -> calls.contains("refresh for r"));
            Waits.sleep(500);
            assertThat(node.calls("/release")).isEmpty();
            context.getBean(QueueListenerRegistry.class).start(listener);
            eventually(() -> !node.calls("/receipts/m/release").isEmpty());
            assertThat(node.calls("/fail")).isEmpty();
        });
    }

    @Test
    void occurrenceOfADisabledScheduleRunsNoMethodAndIsLeftToOtherInstances() {
        sendAttempt("m", "disabled", 1);
        application
                .withBean(Plain.class, () -> new Plain(calls))
                .withBean(Disabled.class)
                .run(context ->
                        eventually(() -> !node.calls("/receipts/m/release").isEmpty()));
        assertThat(calls).isEmpty();
        assertThat(node.calls("/fail")).isEmpty();
    }

    @Test
    void smallBacklogOfAStoppedListenerIsSoonOfferedToOtherInstances() {
        sendAttempt("m", "", 6);
        withStopped("plain").run(context -> {
            // After about 3 s.
            await().atMost(Duration.ofSeconds(25))
                    .until(() -> !node.calls("/receipts/m/release").isEmpty());
            assertThat(node.calls("/receipts/m/release").get(0).text()).doesNotContain("delay");
        });
    }

    @ParameterizedTest
    @CsvSource({"30, 237000, 356065", "80, 2160000000, 3240400000"})
    void largerBacklogOfAStoppedListenerIsDelayedOnTheServer(int attempt, long millisMin, long millisMax) {
        for (int number = 0; number < 100; number++) {
            sendAttempt("held" + number, "", 90);
        }
        for (int number = 0; number < 20; number++) {
            sendAttempt("m" + number, "", attempt);
        }
        send("r", "refresh");
        withStopped("plain").run(context -> {
            eventually(() -> calls.contains("refresh for r"));
            assertThat(log.containing("stopped listener of jobs")).isNotEmpty();
            eventually(() -> delaysInMillis().size() == 20);
            assertThat(delaysInMillis()).allMatch(millis -> millis >= millisMin && millis <= millisMax);
            assertThat(delaysInMillis().stream().distinct()).hasSizeGreaterThan(1);
            assertThat(node.calls).noneMatch(call -> call.text().contains("reason"));
        });
    }

    /** The messages return to the front of the queue, and one pass takes longer than their first intervals. */
    @ParameterizedTest
    @CsvSource({"false, 30", "true, 15"})
    void backlogOfAStoppedListenerLeavesTimeForOtherListenersOnASlowNetwork(boolean isOneBusy, long latencyMillis) {
        int backlog = 110;
        var queue = new OrderedQueue(node, latencyMillis);
        if (isOneBusy) {
            queue.add("hanging", "purge");
        }
        for (int number = 0; number < backlog; number++) {
            queue.add("m" + number, "");
        }
        queue.add("r", "refresh");
        withStopped("plain")
                .withPropertyValues("holdfast.client.listener.shutdown-timeout=1s")
                .run(context -> {
                    await().atMost(Duration.ofMinutes(2)).until(() -> calls.contains("refresh for r"));
                    // Two deliveries of each are expected, if the returns take half of the time.
                    assertThat(queue.deliveries()).isLessThan(4 * backlog);
                });
    }

    @Test
    void oneStalledReleaseDoesNotDelayTheBacklog() {
        node.on("/receipts/m0/release", call -> {
            Waits.sleep(2_000);
            for (int number = 1; number < 5; number++) {
                sendAttempt("m" + number, "", 2);
            }
            return null;
        });
        for (int number = 0; number < 100; number++) {
            sendAttempt("held" + number, "", 90);
        }
        sendAttempt("m0", "", 2);
        withStopped("plain").run(context -> {
            eventually(() -> delaysInMillis().size() >= 5);
            assertThat(delaysInMillis()).allMatch(millis -> millis <= 1.5 * 1.2 * 1.2 * 1000);
        });
    }

    private List<Long> delaysInMillis() {
        return node.calls.stream()
                .flatMap(call -> DELAY.matcher(call.text()).results())
                .map(match -> Long.parseLong(match.group(1)))
                .toList();
    }

    private void sendAttempt(String id, String schedule, int attempt) {
        ready.add(Map.of("id", id, "receipt", id, "attempt", attempt, "attributes", Map.of("schedule", schedule)));
    }

    private ApplicationContextRunner withStopped(String listener) {
        return application
                .withBean(Plain.class, () -> new Plain(calls))
                .withPropertyValues("holdfast.client.listeners." + listener + ".auto-startup=false");
    }

    @Test
    void messageThatArrivesAfterItsListenerHasStoppedIsReleased() {
        var stopped = new CountDownLatch(1);
        node.on("/receive", call -> {
            if (call.text().contains("\"max\":5")) {
                Waits.sleep(20);
                return null;
            }
            calls.add("poll");
            Waits.await(stopped);
            return Answer.json(200, Map.of("messages", List.of(Map.of("id", "m", "receipt", "m"))));
        });
        application.withBean(Plain.class, () -> new Plain(calls)).run(context -> {
            eventually(() -> calls.contains("poll"));
            context.getBean(QueueListenerRegistry.class).stop("plain");
            stopped.countDown();
            eventually(() -> node.calls.stream().anyMatch(call -> call.target().contains("/receipts/m/")));
            assertThat(node.calls("/fail")).isEmpty();
        });
    }

    @Test
    void methodKeepsItsConcurrencyAndItsWholeTimeoutOnTheThreadOfAnother() {
        application.withPropertyValues("purge.timeout=2s").run(context -> {
            long begun = System.nanoTime();
            send("hanging-1", "purge");
            send("hanging-2", "purge");
            assertThat(failureOf("hanging-1")).contains("Scheduled.purge exceeded its timeout");
            assertThat(failureOf("hanging-2")).contains("Scheduled.purge exceeded its timeout");
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThanOrEqualTo(Duration.ofSeconds(4));
        });
    }

    @Test
    void scheduleWithTwoMethodsFailsTheStartup() {
        Applications.assertStartupFails(
                application.withBean(SecondPurge.class), "each occurrence runs only one method");
    }

    @Test
    void twoBeansMayShareAScheduledMethod() {
        application
                .withBean("second", Scheduled.class, () -> new Scheduled(calls))
                .run(context -> assertThat(context).hasNotFailed());
    }
}
