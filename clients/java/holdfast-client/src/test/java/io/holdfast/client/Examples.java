package io.holdfast.client;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The examples of docs/reference/clients.md and README.md. */
final class Examples {

    /** A resource that a lock protects. */
    interface Ledger {
        void write(String entry, long token);
    }

    /** The work of a consumer. */
    interface Mailer {
        void send(Object body, long fence) throws IOException;
    }

    /** The data source behind a cache. */
    interface Database {
        Map<String, ?> find(String name);
    }

    private Examples() {}

    static void readme(Ledger ledger, String entry) throws InterruptedException {
        String[] nodes = {"http://127.0.0.1:8081", "http://127.0.0.1:8082"};
        var options = LockOptions.waiting(Duration.ofSeconds(5));
        try (Holdfast holdfast = Holdfast.connect(nodes);
                Hold lock = holdfast.locks().acquire("accounts", options)) {
            ledger.write(entry, lock.token()); // rejects older tokens
        }
    }

    static Holdfast connect() {
        Holdfast holdfast = Holdfast.builder()
                .nodes("http://127.0.0.1:8081", "http://127.0.0.1:8082", "http://127.0.0.1:8083")
                .sessionName("billing")
                .build();
        return holdfast;
    }

    static void lock(Holdfast holdfast, Ledger ledger, String entry, PrintStream log) throws InterruptedException {
        HoldfastLock lock = holdfast.locks().lock("invoices/4711");
        if (lock.tryLock(5, TimeUnit.SECONDS)) {
            try {
                ledger.write(entry, lock.token());
            } finally {
                lock.unlock();
            }
        } else {
            log.println("busy: " + lock.obstacle()); // busy: worker-3#17@build-3 for 4 min, 2 waiting
        }
    }

    static void acquire(Holdfast holdfast, Thread worker) throws InterruptedException {
        var both = List.of("accounts/7", "accounts/9");
        try (Hold hold = holdfast.locks().acquire(both, LockOptions.waiting(Duration.ofSeconds(10)))) {
            hold.onLost(loss -> worker.interrupt());
            holdfast.queue("transfers").guardedBy(hold.guard("accounts/7")).send(Content.json(Map.of("amount", 100)));
        }
    }

    static void semaphore(Holdfast holdfast, Runnable report) throws InterruptedException {
        SharedSemaphore connections = holdfast.semaphore("reports");
        connections.define(3);
        try (Permits permits = connections.acquire(1)) {
            report.run();
        }
    }

    static void elect(Holdfast holdfast, Consumer<Long> scheduler, PrintStream log) {
        Election election = holdfast.election("planner");
        Candidacy candidacy = election.participate("http://10.0.0.1:9000", leadership -> {
            while (leadership.isHeld()) {
                scheduler.accept(leadership.term());
                Thread.sleep(1_000); // interrupted when the term ends
            }
        });
        Watch watch = election.watch(leader -> log.println("leader: " + leader));
    }

    static void group(Holdfast holdfast, PrintStream log) {
        MemberGroup instances = holdfast.group("billing");
        Membership membership = instances.join("billing-1", "http://10.0.0.1:9000");
        Watch watch = instances.watch(members -> log.println(members.size() + " instances"));
    }

    static List<String> sendBatch(MessageQueue jobs, List<String> lines) {
        List<Message> batch = lines.stream().map(Content::text).map(Message::of).toList();
        List<String> ids = jobs.sendAll(batch);
        return ids;
    }

    static long cacheBatch(SharedCache users) {
        users.putAll(Map.of("bob", Content.text("Bob"), "eve", Content.text("Eve")), EntryOptions.defaults());
        Map<String, CacheEntry> found = users.getAll(List.of("bob", "eve", "zoe"));
        users.deleteAll(found.keySet());
        long logins = users.increment("logins/bob", 1);
        return logins;
    }

    static Optional<CacheEntry> localCopies(Holdfast holdfast) {
        SharedCache prices = holdfast.cache("prices").withLocalCopies();
        prices.createIfMissing(CacheSettings.defaults().clientCopies(true));
        Optional<CacheEntry> price = prices.get("tea");
        return price;
    }

    static void queue(Holdfast holdfast, Mailer mailer) throws InterruptedException {
        MessageQueue jobs = holdfast.queue("jobs");
        jobs.createIfMissing(
                QueueSettings.defaults().visibility(Duration.ofMinutes(1)).failuresMax(5));
        jobs.send(Message.of(Content.json(Map.of("to", "alice"))).group("alice").delay(Duration.ofSeconds(1)));

        for (ReceivedMessage message : jobs.receive(10, Duration.ofSeconds(20))) {
            try {
                mailer.send(message.body().json(), message.fence());
                message.acknowledge();
            } catch (IOException e) {
                message.fail(e.getMessage());
            }
        }
    }

    static Content cache(Holdfast holdfast, Database database) throws Exception {
        SharedCache users = holdfast.cache("users");
        users.createIfMissing(CacheSettings.defaults().ttl(Duration.ofMinutes(5)));
        Content alice =
                users.get("alice", EntryOptions.defaults().tags("people"), () -> Content.json(database.find("alice")));
        users.purge("people");
        return alice;
    }
}
