package io.holdfast.spring;

import static io.holdfast.client.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.client.QueueQuery;
import io.holdfast.client.Waits;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests listeners that prefetch against a real node. */
@Timeout(120)
abstract class PrefetchContract {

    private static final int GAP = -1;

    @EnableTransactionManagement
    static class TransactionSupport {}

    static class Clicks {

        private final Consumer<List<Integer>> work;

        Clicks(Consumer<List<Integer>> work) {
            this.work = work;
        }

        @Transactional
        @QueueListener(value = "clicks", concurrency = 4, prefetch = 20)
        void count(int page) {
            work.accept(List.of(page));
        }

        @Transactional
        @QueueListener(value = "clicks", id = "bulk", concurrency = 4, batch = 5, prefetch = 20)
        void countAll(List<Integer> pages) {
            work.accept(pages);
        }

        @QueueListener(topic = "pages", prefetch = 3)
        void observe(int page) {
            work.accept(List.of(page));
        }

        @EventListener(SubscriptionGapEvent.class)
        void reload() {
            work.accept(List.of(GAP));
        }
    }

    private final String prefix = UUID.randomUUID() + ".";
    private final String clicks = prefix + "clicks";
    private final List<Integer> seen = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> mayReturn = new CompletableFuture<>();

    abstract TestNode node();

    private ApplicationContextRunner application(Consumer<List<Integer>> work, String... properties) {
        return node().application()
                .withUserConfiguration(TransactionSupport.class)
                .withBean(FakeTransactions.class)
                .withBean(Clicks.class, () -> new Clicks(work))
                .withPropertyValues(
                        "holdfast.client.queue-prefix=" + prefix,
                        "holdfast.client.queues[0].name=clicks",
                        "holdfast.client.queues[0].backoff=100ms",
                        "holdfast.client.listener.auto-startup=false")
                .withPropertyValues(Stream.of(properties)
                        .map("holdfast.client.listeners."::concat)
                        .toArray(String[]::new));
    }

    private void recordAndWait(List<Integer> pages) {
        seen.addAll(pages);
        eventually(mayReturn::isDone);
    }

    private static List<Integer> pages(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    private static QueueListenerRegistry start(ApplicationContext context, String id) {
        var listeners = context.getBean(QueueListenerRegistry.class);
        listeners.start(id);
        return listeners;
    }

    private List<JsonNode> messages(String queue) {
        var response = node().server.get("/api/v1/queues/" + queue + "/messages");
        return JsonMapper.shared()
                .readTree(response)
                .get("messages")
                .valueStream()
                .toList();
    }

    private long inFlight(String queue) {
        return messages(queue).stream()
                .filter(message -> message.get("state").asString().equals("in-flight"))
                .count();
    }

    @Test
    void messagesArriveWhileTheMethodRunsAndAreReleasedBeforeItEnds() {
        application(this::recordAndWait, "clicks.concurrency=1", "clicks.prefetch=2")
                .run(context -> {
                    var template = context.getBean(HoldfastTemplate.class);
                    template.send("clicks", 0);
                    var listeners = start(context, "clicks");
                    eventually(() -> !seen.isEmpty());
                    template.sendAll("clicks", pages(1, 8));
                    eventually(() -> inFlight(clicks) == 3);

                    var stopping = new Thread(() -> listeners.stop("clicks"));
                    stopping.start();
                    eventually(() -> inFlight(clicks) == 1);
                    mayReturn.complete(null);
                    stopping.join();
                    assertThat(seen).containsExactly(0);
                    assertThat(messages(clicks))
                            .hasSize(7)
                            .allMatch(message -> message.get("failures").asInt() == 0);

                    listeners.start("clicks");
                    eventually(() -> messages(clicks).isEmpty());
                    assertThat(seen).containsExactlyInAnyOrderElementsOf(pages(0, 8));
                });
    }

    @Test
    void shutdownLeavesNothingInFlight() {
        application(pages -> {
                    seen.addAll(pages);
                    Waits.sleep(100);
                })
                .run(context -> {
                    context.getBean(HoldfastTemplate.class).sendAll("clicks", pages(0, 40));
                    start(context, "clicks");
                    eventually(() -> seen.size() > 4);
                });
        assertThat(inFlight(clicks)).isZero();
        assertThat(messages(clicks)).hasSize(40 - seen.size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"clicks", "bulk"})
    void groupsAreCommittedInOrderDespiteFailedCommits(String listener) {
        var failed = ConcurrentHashMap.<List<Integer>>newKeySet();
        Consumer<List<Integer>> work =
                pages -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        if (pages.stream().anyMatch(page -> page % 10 == 3) && failed.add(pages)) {
                            throw new IllegalStateException("the commit failed");
                        }
                        seen.addAll(pages);
                    }
                });
        application(work).run(context -> {
            var template = context.getBean(HoldfastTemplate.class);
            template.sendAll(
                    "clicks",
                    pages(0, 30).stream()
                            .map(page -> template.message(page).group("g" + page / 10))
                            .toList());
            start(context, listener);
            eventually(() -> messages(clicks).isEmpty());
        });
        assertThat(failed).contains(List.of(3), List.of(13), List.of(23));
        for (int from : List.of(0, 10, 20)) {
            var group = pages(from, from + 10);
            assertThat(seen).filteredOn(group::contains).isEqualTo(group);
        }
    }

    @Test
    void timeoutDoesNotCountTheTimeInTheBuffer() {
        Consumer<List<Integer>> work = pages -> {
            seen.addAll(pages);
            Waits.sleep(pages.contains(0) ? 100_000 : 0);
            throw new IllegalStateException("keep the message as a dead letter");
        };
        application(work, "clicks.concurrency=1", "clicks.timeout=4s")
                .withPropertyValues("holdfast.client.queues[0].failures-max=1")
                .run(context -> {
                    context.getBean(HoldfastTemplate.class).sendAll("clicks", pages(0, 2));
                    start(context, "clicks");
                    eventually(() -> seen.contains(1));
                    assertThat(messages(clicks))
                            .hasSize(2)
                            .allMatch(message -> message.get("attempts").asInt() == 1);
                });
    }

    @Test
    void deletedQueueIsDeclaredAgain() {
        application(seen::addAll).run(context -> {
            start(context, "clicks");
            node().server.deleteQueue(clicks);
            eventually(() -> queueNames(context).contains(clicks));
            context.getBean(HoldfastTemplate.class).send("clicks", 1);
            eventually(() -> seen.contains(1));
        });
    }

    @Test
    void temporarySubscriptionContinuesAfterAGap() {
        application(seen::addAll).run(context -> {
            start(context, "pages");
            var template = context.getBean(HoldfastTemplate.class);
            template.publish("pages", "home", 1);
            eventually(() -> seen.contains(1));
            queueNames(context).stream().filter(name -> !name.equals(clicks)).forEach(node().server::deleteQueue);
            eventually(() -> seen.contains(GAP));
            template.publish("pages", "home", 2);
            eventually(() -> seen.contains(2));
            assertThat(seen).containsExactly(1, GAP, 2);
        });
    }

    private List<String> queueNames(ApplicationContext context) {
        return context.getBean(Holdfast.class).queues(QueueQuery.all().prefix(prefix)).stream()
                .map(queue -> queue.name())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"clicks.prefetch=-1", "clicks.prefetch=1001", "bulk.prefetch=4"})
    void invalidPrefetchFailsStartup(String property) {
        Applications.assertStartupFails(application(seen::addAll, property), "must be 0 or from");
    }
}
