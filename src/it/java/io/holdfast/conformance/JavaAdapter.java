package io.holdfast.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.ClusterUnavailableException;
import io.holdfast.client.Content;
import io.holdfast.client.Election;
import io.holdfast.client.EntryOptions;
import io.holdfast.client.Grant;
import io.holdfast.client.Hold;
import io.holdfast.client.Holdfast;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Json;
import io.holdfast.client.Leadership;
import io.holdfast.client.LockMode;
import io.holdfast.client.LockOptions;
import io.holdfast.client.MemberGroup;
import io.holdfast.client.Membership;
import io.holdfast.client.Message;
import io.holdfast.client.MessageQueue;
import io.holdfast.client.MessageStatus;
import io.holdfast.client.Permits;
import io.holdfast.client.Prefetcher;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.SharedCache;
import io.holdfast.client.TemporaryQueue;
import io.holdfast.client.Watch;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Maps the calls of the conformance suite to the public API of the Java client. Each call runs on its own thread. */
public final class JavaAdapter {

    private static final PrintStream OUT = new PrintStream(System.out, true, UTF_8);
    private static final long UNLIMITED_SECONDS = 86_400;

    private final Holdfast client;
    private final JobWorkers jobWorkers;
    private final CacheCalls caches;
    private final Map<String, Queue<Map<String, ?>>> journals = new ConcurrentHashMap<>();
    private final Map<String, AutoCloseable> handles = new ConcurrentHashMap<>();
    private final Map<String, Worker> workers = new ConcurrentHashMap<>();
    private final Map<String, Thread> calls = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Call>> tasks = new ConcurrentHashMap<>();
    private final AtomicInteger taskIds = new AtomicInteger();

    /** Starts a worker of a history. Closing the result stops it, and closes the client. */
    interface JobWorkers {
        AutoCloseable start(Holdfast client, Call call, SleepingJobs jobs);
    }

    /** The calls of the load table, which the starter also implements. */
    interface CacheCalls {

        /** @param loader returns the call that has finished it */
        Map<String, ?> load(Call call, Callable<Call> loader) throws Exception;

        boolean set(Call call);
    }

    record Call(Map<?, ?> fields) {

        static Call parse(String line) {
            return new Call((Map<?, ?>) Json.read(line));
        }

        boolean has(String name) {
            return fields.containsKey(name);
        }

        String text(String name) {
            return Objects.toString(fields.get(name), "");
        }

        long number(String name, long otherwise) {
            return has(name) ? Long.parseLong(text(name)) : otherwise;
        }

        Duration time(String name) {
            return Duration.ofSeconds(number(name, UNLIMITED_SECONDS));
        }

        String[] tags() {
            return fields.get("tags") instanceof List<?> tags ? tags.toArray(String[]::new) : new String[0];
        }

        EntryOptions entryOptions() {
            var options = EntryOptions.defaults().tags(tags());
            if (text("ttl").equals("never")) {
                return options.neverExpires();
            }
            return has("ttl") ? options.ttl(time("ttl")) : options;
        }

        Map<String, ?> settings() {
            return fields.get("settings") instanceof Map<?, ?> settings
                    ? settings.entrySet().stream()
                            .collect(Collectors.toMap(setting -> (String) setting.getKey(), Map.Entry::getValue))
                    : Map.of("ttl", text("ttl") + "s");
        }

        Content body() {
            if (has("native")) {
                return switch (text("native")) {
                    case "nan" -> Content.json(Map.of("a", List.of(Double.NaN)));
                    case "opaque" -> Content.json(Map.of("a", List.of(new Object())));
                    case "converted" -> Content.json(Map.of("a", List.of(Map.of(1, 1))));
                    default -> Content.text("a" + Character.MIN_HIGH_SURROGATE);
                };
            }
            if (has("base64")) {
                return new Content(
                        "application/octet-stream", Base64.getDecoder().decode(text("base64")));
            }
            if (has("json")) {
                return Content.json(fields.get("json"));
            }
            return has("type") ? new Content(text("type"), text("text").getBytes(UTF_8)) : Content.text(text("text"));
        }
    }

    private JavaAdapter(Call options, JobWorkers jobWorkers, Function<Holdfast, CacheCalls> cacheCalls)
            throws Exception {
        this.jobWorkers = jobWorkers;
        var builder = Holdfast.builder()
                .nodes(System.getenv("HOLDFAST_URL").split(","))
                .key(System.getenv("HOLDFAST_KEY"))
                .sessionName(options.text("sessionName"))
                .sessionTtl(options.time("sessionTtl"))
                .requestLimit(options.time("requestTimeout"));
        if (options.has("cacheTimeout")) {
            builder.cacheRequestLimit(options.time("cacheTimeout"));
        }
        if (options.has("keyFile")) {
            builder.keyFile(Path.of(options.text("keyFile")));
        }
        if (System.getenv("HOLDFAST_CA") != null) {
            builder.tls(trusting(Path.of(System.getenv("HOLDFAST_CA"))));
        }
        client = builder.build();
        caches = cacheCalls.apply(client);
    }

    public static void main(String[] arguments) throws Exception {
        serve(arguments[0], JavaAdapter::startJobLoops, ClientCaches::new);
    }

    static void serve(String options, JobWorkers jobWorkers, Function<Holdfast, CacheCalls> caches) throws Exception {
        var adapter = new JavaAdapter(Call.parse(options), jobWorkers, caches);
        emit(Map.of("event", "ready"));
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .map(Call::parse)
                .forEach(call -> adapter.calls.put(
                        call.text("id"), Thread.ofPlatform().daemon().start(() -> adapter.respond(call))));
    }

    private static SSLContext trusting(Path authority) throws Exception {
        var store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null);
        try (var pem = Files.newInputStream(authority)) {
            store.setCertificateEntry(
                    "authority", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        var factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        var tls = SSLContext.getInstance("TLS");
        tls.init(null, factory.getTrustManagers(), null);
        return tls;
    }

    private static void emit(Map<String, ?> line) {
        OUT.println(Json.write(line));
    }

    private static Map<String, ?> merged(Map<String, ?> first, Map<String, ?> second) {
        var all = new HashMap<String, Object>(first);
        all.putAll(second);
        return all;
    }

    private void respond(Call call) {
        try {
            emit(merged(perform(call), Map.of("id", call.text("id"))));
        } catch (Exception e) {
            var code = switch (e) {
                case HoldfastException problem ->
                    problem instanceof ClusterUnavailableException ? "unavailable" : problem.code();
                case InterruptedException _ -> "cancelled";
                case IllegalArgumentException _, NullPointerException _ -> "invalid-argument";
                case IllegalStateException _ -> "client-closed";
                default -> "thrown";
            };
            emit(Map.of("id", call.text("id"), "error", code, "message", e.toString()));
        }
    }

    private Map<String, ?> perform(Call c) throws Exception {
        var name = c.text("name");
        var key = c.text("key");
        return switch (c.text("call")) {
            case "lock" -> granted(c, client.locks().tryAcquire(List.of(name), lockOptions(c)), Hold::token);
            case "permits" ->
                granted(
                        c,
                        client.semaphore(name).tryAcquire((int) c.number("permits", 1), c.time("wait")),
                        Permits::token);
            case "campaign" ->
                granted(c, client.election(name).tryCampaign(c.text("value"), c.time("wait")), Leadership::term);
            case "held" -> Map.of("held", ((Grant) handles.get(c.text("of"))).isHeld());
            case "create" -> {
                var settings = c.settings();
                yield Map.of(
                        "created",
                        c.text("kind").equals("queue")
                                ? client.queue(name).createIfMissing(settings)
                                : client.cache(name).createIfMissing(settings));
            }
            case "sendAll" -> {
                var messages = Collections.nCopies((int) c.number("count", 0), message(c));
                yield Map.of("count", client.queue(name).sendAll(messages).size());
            }
            case "peek" ->
                client.queue(name)
                        .peek(c.text("messageId"))
                        .map(JavaAdapter::shown)
                        .orElse(Map.of());
            case "journal" -> Map.of("entries", List.copyOf(journals.remove(name)));
            case "burst" -> burst(c);
            case "publish" ->
                Map.of(
                        "queues",
                        client.topic(name).publish(c.text("subject"), c.body()).queues());
            case "get" -> {
                var cache = c.has("copies") ? client.cache(name).withLocalCopies() : client.cache(name);
                var entry = cache.get(key).orElse(null);
                yield entry == null ? Map.of() : merged(shown(entry.value()), Map.of("version", "" + entry.version()));
            }
            case "set" -> Map.of("done", caches.set(c));
            case "delete" -> Map.of("done", delete(client.cache(name), c));
            case "deletePrefix" -> Map.of("count", client.cache(name).deletePrefix(c.text("prefix")));
            case "increment" -> Map.of("value", "" + client.cache(name).increment(key, c.number("by", 0)));
            case "touch" -> Map.of("done", client.cache(name).touch(key, c.entryOptions()));
            case "load" -> caches.load(c, () -> load(c));
            default -> {
                performWithoutResult(c, name, handles.get(c.text("of")));
                yield Map.of();
            }
        };
    }

    private static boolean delete(SharedCache cache, Call c) {
        if (c.has("ifVersion")) {
            return cache.delete(c.text("key"), c.number("ifVersion", 0));
        }
        cache.delete(c.text("key"));
        return true;
    }

    private static Map<String, Object> shown(MessageStatus status) {
        var fields = new HashMap<String, Object>(Map.of("reason", status.reason(), "failure", status.failure()));
        fields.values().removeIf(""::equals);
        fields.putAll(Map.of("state", status.state(), "attempts", status.attempts(), "failures", status.failures()));
        return fields;
    }

    private Map<String, ?> burst(Call c) throws InterruptedException, ExecutionException {
        var fields = new HashMap<Object, Object>(c.fields());
        fields.put("call", c.text("each"));
        Callable<Object> each = () -> perform(new Call(fields));
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var results = threads.invokeAll(Collections.nCopies((int) c.number("count", 0), each));
            for (var result : results) {
                result.get();
            }
            return Map.of("count", results.size());
        }
    }

    private void performWithoutResult(Call c, String name, AutoCloseable target) throws Exception {
        switch (c.text("call")) {
            case "release", "stopJobs" -> target.close();
            case "startJobs" -> handles.put(c.text("id"), startJobs(c));
            case "extend" -> ((Hold) target).extend(c.time("lease"));
            case "proclaim" -> ((Leadership) target).proclaim(c.text("value"));
            case "update" -> ((Membership) target).update(c.text("value"));
            case "participate" ->
                handles.put(
                        c.text("id"),
                        client.election(name)
                                .participate("", term -> task("granted", Map.of("token", "" + term.term()))));
            case "join" -> handles.put(c.text("id"), client.group(name).join(c.text("member"), c.text("value")));
            case "watch" -> handles.put(c.text("id"), watch(c, name));
            case "send" -> send(client.queue(name), c);
            case "consume" -> workers.put(c.text("id"), new Worker(client.queue(name), c, this::handle));
            case "subscribe" -> handles.put(c.text("id"), subscribe(c));
            case "purge" -> client.cache(name).purge(c.tags());
            case "finish" -> tasks.remove(c.text("task")).complete(c);
            case "cancel" -> calls.get(c.text("of")).interrupt();
            case "close" -> {
                if (workers.containsKey(c.text("of"))) {
                    workers.get(c.text("of")).close(c.time("timeout"));
                } else {
                    Objects.requireNonNullElse(target, () -> client.close(c.time("timeout")))
                            .close();
                }
            }
            default -> throw new UnsupportedOperationException(c.text("call"));
        }
    }

    private TemporaryQueue subscribe(Call c) {
        var queue = client.topic(c.text("name")).subscribeTemporarily(c.text("match"));
        queue.onGap(() -> emit(Map.of("event", "gap")));
        Thread.ofPlatform().daemon().start(() -> {
            try {
                for (List<ReceivedMessage> done = List.of(); ; done.forEach(this::handle)) {
                    done = queue.acknowledgeAndReceive(done, 1, Duration.ofSeconds(2));
                }
            } catch (InterruptedException | IllegalStateException e) {
                System.err.println(e);
            }
        });
        return queue;
    }

    private static LockOptions lockOptions(Call c) {
        var options = LockOptions.waiting(c.time("wait")).mode(c.has("shared") ? LockMode.S : LockMode.X);
        return c.has("lease") ? options.lease(c.time("lease")) : options;
    }

    private <G extends Grant> Map<String, ?> granted(Call c, Optional<G> grant, Function<G, Long> token) {
        if (grant.isEmpty()) {
            return Map.of("error", "busy");
        }
        handles.put(c.text("id"), grant.get());
        grant.get().onLost(_ -> emit(Map.of("event", "lost", "of", c.text("id"))));
        return Map.of("token", token.apply(grant.get()).toString());
    }

    private Watch watch(Call c, String name) {
        return switch (c.text("kind")) {
            case "election" ->
                client.election(name).watch(leader -> report(leader.stream().map(Election.Leader::value)));
            case "group" ->
                client.group(name).watch(members -> report(members.stream().map(MemberGroup.Member::value)));
            default ->
                client.cache(name)
                        .watch(
                                c.text("prefix"),
                                entries -> report(entries.values().stream()
                                        .map(entry -> entry.value().text())));
        };
    }

    private static void report(Stream<String> values) {
        emit(Map.of("event", "state", "values", values.toList()));
    }

    private static Message message(Call c) {
        var message = c.has("group") ? Message.of(c.body()).group(c.text("group")) : Message.of(c.body());
        if (c.fields().get("attributes") instanceof Map<?, ?> attributes) {
            for (var attribute : attributes.entrySet()) {
                message = message.attribute((String) attribute.getKey(), (String) attribute.getValue());
            }
        }
        return c.has("ttl") ? message.ttl(c.time("ttl")) : message;
    }

    private void send(MessageQueue queue, Call c) {
        (handles.get(c.text("guard")) instanceof Hold hold ? queue.guardedBy(hold.guard()) : queue).send(message(c));
    }

    private AutoCloseable startJobs(Call c) {
        var own = Holdfast.builder()
                .nodes(c.text("url").split(","))
                .key(System.getenv("HOLDFAST_KEY"))
                .requestLimit(c.time("timeout"))
                .build();
        var journal = journals.computeIfAbsent(c.text("name"), _ -> new ConcurrentLinkedQueue<>());
        return jobWorkers.start(own, c, new SleepingJobs(c.text("id"), journal));
    }

    private static AutoCloseable startJobLoops(Holdfast own, Call c, SleepingJobs jobs) {
        var worker = new Worker(own.queue(c.text("name")), c, message -> {
            try {
                return jobs.run(message) ? "" : "error";
            } catch (InterruptedException e) {
                return "cancelled";
            }
        });
        return () -> {
            worker.close(Duration.ofMinutes(1));
            own.close();
        };
    }

    /** The client has no worker, so these are the consumer loops of its documentation. */
    private static final class Worker {

        private final List<Thread> threads;

        /** Null without prefetch. */
        private final Prefetcher prefetcher;

        private volatile boolean isClosed;

        /** Returns how a message has failed, or an empty string. */
        private final Function<ReceivedMessage, String> handler;

        Worker(MessageQueue queue, Call c, Function<ReceivedMessage, String> handler) {
            this.handler = handler;
            int prefetch = (int) c.number("prefetch", 0);
            prefetcher = prefetch == 0 ? null : queue.prefetch(prefetch);
            threads = LongStream.range(0, c.number("concurrency", 1))
                    .mapToObj(_ -> Thread.ofPlatform().daemon().start(() -> consume(queue, c)))
                    .toList();
        }

        private void consume(MessageQueue queue, Call c) {
            var wait = Duration.ofSeconds(c.number("wait", 2));
            Consumer<ReceivedMessage> acknowledge =
                    prefetcher == null ? ReceivedMessage::acknowledge : prefetcher::acknowledge;
            while (!isClosed) {
                try {
                    var messages = prefetcher == null ? queue.receive(1, wait) : prefetcher.receive(wait);
                    messages.forEach(message -> process(message, c.time("handlerTimeout"), acknowledge));
                } catch (HoldfastException | InterruptedException e) {
                    System.err.println(e);
                    LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
                }
            }
        }

        private void process(ReceivedMessage message, Duration timeout, Consumer<ReceivedMessage> acknowledge) {
            var lost = new CompletableFuture<Void>();
            message.keepHidden(timeout, () -> lost.complete(null));
            if (message.isLost()) {
                message.release();
                return;
            }
            var unused = lost.thenRun(Thread.currentThread()::interrupt);
            switch (handler.apply(message)) {
                case "" -> acknowledge.accept(message);
                case "cancelled" -> message.release();
                case "unprocessable" -> message.bury("unprocessable");
                case "later" -> message.fail("later", Duration.ofHours(1));
                default -> message.fail("error");
            }
        }

        void close(Duration timeout) throws InterruptedException {
            var deadline = Instant.now().plus(timeout);
            isClosed = true;
            if (prefetcher != null) {
                prefetcher.close(timeout);
            }
            for (var thread : threads) {
                thread.join(Duration.between(Instant.now(), deadline));
            }
        }
    }

    private String handle(ReceivedMessage message) {
        var fields = Map.of(
                "messageId",
                message.id(),
                "attempt",
                message.attempt(),
                "fence",
                "" + message.fence(),
                "attributes",
                message.attributes());
        return task("message", merged(fields, shown(message.body()))).text("throw");
    }

    private record ClientCaches(Holdfast client) implements CacheCalls {

        @Override
        public Map<String, ?> load(Call c, Callable<Call> loader) throws Exception {
            Callable<Content> inner = () -> {
                var finish = loader.call();
                return finish.has("text") || finish.has("native") ? finish.body() : null;
            };
            var value = get(c, c.has("nested") ? () -> get(c, inner) : inner);
            return value == null ? Map.of() : shown(value);
        }

        private Content get(Call c, Callable<Content> loader) throws Exception {
            return client.cache(c.text("name")).get(c.text("key"), c.entryOptions(), loader);
        }

        @Override
        public boolean set(Call c) {
            var cache = client.cache(c.text("name"));
            var key = c.text("key");
            var options = c.entryOptions();
            if (c.has("ifVersion")) {
                return cache.replace(key, c.number("ifVersion", 0), c.body(), options);
            }
            return c.has("ifAbsent")
                    ? cache.putIfAbsent(key, c.body(), options)
                    : cache.put(key, c.body(), options) > 0;
        }
    }

    private Call load(Call c) throws IOException, InterruptedException, ExecutionException {
        var finished = new CompletableFuture<Call>();
        announce("loading", Map.of("of", c.text("id")), finished);
        if (finished.get().has("throw")) {
            throw new IOException();
        }
        return finished.get();
    }

    private static Map<String, ?> shown(Content content) {
        var fields = Map.of("base64", Base64.getEncoder().encodeToString(content.bytes()), "type", content.type());
        return merged(fields, Map.of("value", content.type().contains("json") ? content.json() : content.text()));
    }

    /** Reports a callback and its cancellation, and stays in it until the runner finishes it. */
    private Call task(String event, Map<String, ?> fields) {
        var finished = new CompletableFuture<Call>();
        var task = announce(event, fields, finished);
        try {
            return finished.get();
        } catch (InterruptedException | ExecutionException e) {
            emit(Map.of("event", "cancelled", "task", task));
            return finished.join();
        }
    }

    private String announce(String event, Map<String, ?> fields, CompletableFuture<Call> finished) {
        var task = Integer.toString(taskIds.incrementAndGet());
        tasks.put(task, finished);
        emit(merged(fields, Map.of("event", event, "task", task)));
        return task;
    }
}
