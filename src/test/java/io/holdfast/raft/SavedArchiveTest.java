package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.catalog.CacheCatalogCommand;
import io.holdfast.cache.catalog.CacheCatalogPrimitive;
import io.holdfast.cache.partition.CachePrimitive;
import io.holdfast.core.Command;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Guard;
import io.holdfast.core.Owner;
import io.holdfast.core.Payload;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.election.ElectionPrimitive;
import io.holdfast.fence.FencePrimitive;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.membergroup.MemberGroupPrimitive;
import io.holdfast.nodes.NodePrimitive;
import io.holdfast.placement.HashSlots;
import io.holdfast.placement.SlotTable;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueQueryResult.MessageView;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueCatalogCommand;
import io.holdfast.queue.catalog.QueueCatalogPrimitive;
import io.holdfast.queue.shard.QueuePrimitive;
import io.holdfast.security.apikey.ApiKeyPrimitive;
import io.holdfast.semaphore.SemaphoreCommand;
import io.holdfast.semaphore.SemaphoreName;
import io.holdfast.semaphore.SemaphorePrimitive;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.testing.Concurrent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every version must restore the archives in {@code src/test/resources/backups}, which earlier versions wrote. These
 * files are never modified. When the archive or snapshot format changes, {@code -Dholdfast.rewrite=true} adds an
 * archive with the next number.
 */
@Concurrent
class SavedArchiveTest {

    private static final Path ARCHIVES = Path.of("src/test/resources/backups");
    private static final List<Primitive<?, ?>> PRIMITIVES = List.of(
            LockPrimitive.LOCKS,
            SemaphorePrimitive.SEMAPHORES,
            ElectionPrimitive.ELECTIONS,
            MemberGroupPrimitive.GROUPS,
            QueueCatalogPrimitive.CATALOG,
            QueuePrimitive.QUEUES,
            FencePrimitive.FENCES,
            CacheCatalogPrimitive.CACHES,
            CachePrimitive.CACHE,
            ApiKeyPrimitive.KEYS,
            NodePrimitive.NODES);

    private static final int SAVED_GROUPS = 2;
    private static final int SHARDS = 4;
    private static final SessionId ALICE = new SessionId(1, 1);
    private static final SessionId BOB = new SessionId(2, 2);
    private static final LockName PRINTER = new LockName("printer");
    private static final SemaphoreName SEATS = new SemaphoreName("seats");
    private static final QueueName JOBS = new QueueName("jobs");
    private static final CacheName USERS = new CacheName("users");

    @TempDir
    private Path work;

    private static LocalCluster cluster(Path directory, int dataGroups) throws IOException {
        return new LocalCluster(directory, 1, dataGroups, Duration.ofSeconds(20), PRIMITIVES);
    }

    private static Request request(Command command) {
        return new Request(null, 0, null, command);
    }

    private static int groupOf(String name, int part, int dataGroups) {
        return SlotTable.striped(dataGroups).group(HashSlots.of(name, part));
    }

    private static FencingToken acquire(LocalCluster cluster, SessionId session) {
        cluster.leader().submit(request(new OpenSession(session, "", 60_000, Map.of())));
        var acquire = new Acquire(PRINTER, new Owner(session, ""), LockMode.X, 0, 0);
        return ((Granted) cluster.leader().submit(request(acquire)).result()).token();
    }

    private static List<Arguments> archives() throws IOException {
        try (var files = Files.list(ARCHIVES)) {
            return files.flatMap(archive -> Stream.of(2, 1, 3).map(groups -> Arguments.of(archive, groups)))
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("archives")
    void anArchiveOfAnEarlierVersionCanBeRestored(Path saved, int dataGroups) throws IOException {
        var archive = work.resolve("backup.tar");
        try (var in = new GZIPInputStream(Files.newInputStream(saved))) {
            Files.copy(in, archive);
        }

        try (var restored =
                cluster(work.resolve("restored"), dataGroups).restoring(archive).startAll()) {
            var leader = restored.leader();
            int permits = leader.read(
                    SemaphorePrimitive.SEMAPHORES,
                    (semaphores, _) -> semaphores.queries().inspect(SEATS).permits());
            assertThat(permits).isEqualTo(7);
            int queues = leader.read(QueueCatalogPrimitive.CATALOG, (catalog, _) -> catalog.count());
            assertThat(queues).isOne();
            for (int shard = 0; shard < SHARDS; shard++) {
                var group = restored.group("n1", groupOf(JOBS.value(), shard, dataGroups));
                var messages = group.ask(new QueueQuery.Peek(new Shard(JOBS, shard), null, null, 0, 10, true));
                assertThat(messages.messages()).extracting(MessageView::payload).containsExactly(text("job " + shard));
            }
            for (int i = 0; i < 10; i++) {
                var key = new CacheKey(USERS, "user" + i);
                var entry = restored.group("n1", groupOf(key.rooted(), 0, dataGroups))
                        .ask(new CacheQuery.OfEntry(key));
                assertThat(entry.content()).as(key.key()).isNotNull();
                assertThat(entry.content().value()).isEqualTo(text("name " + i));
            }
            assertThat(acquire(restored, BOB).value()).isGreaterThan(1L << 40);
        }
    }

    @BeforeAll
    static void addArchiveIfRequested(@TempDir Path directory) throws IOException {
        if (!Boolean.getBoolean("holdfast.rewrite")) {
            return;
        }
        int number = 1;
        while (Files.exists(ARCHIVES.resolve(number + ".tar.gz"))) {
            number++;
        }
        Files.createDirectories(ARCHIVES);
        try (var cluster = cluster(directory, SAVED_GROUPS).startAll()) {
            fill(cluster);
            try (var backup = cluster.raftNode("n1").backup().take(System::currentTimeMillis);
                    var out = new GZIPOutputStream(Files.newOutputStream(ARCHIVES.resolve(number + ".tar.gz")))) {
                backup.writeTo(out);
            }
        }
    }

    private static void fill(LocalCluster cluster) {
        var token = acquire(cluster, ALICE);
        var leader = cluster.leader();
        leader.submit(request(new SemaphoreCommand.Define(SEATS, 7)));
        leader.submit(request(new QueueCatalogCommand.Define(JOBS, QueueSettings.DEFAULT, 0)));
        leader.submit(request(new CacheCatalogCommand.Define(USERS, CacheSettings.DEFAULT, 0)));
        for (int group = 0; group < SAVED_GROUPS; group++) {
            cluster.group("n1", group)
                    .submit(request(new CacheCommand.Configure(USERS, 1, 1, CacheSettings.DEFAULT, 1 << 20)));
        }
        for (int number = 0; number < SHARDS; number++) {
            var shard = new Shard(JOBS, number);
            var group = cluster.group("n1", groupOf(JOBS.value(), number, SAVED_GROUPS));
            group.submit(request(new QueueCommand.Configure(shard, 1, 1, QueueSettings.DEFAULT)));
            var message = new NewMessage(null, "id", 1, 0, 0, 0, text("job " + number));
            var guard = new Guard(PRINTER.value(), token.value());
            group.submit(new Request(null, 0, null, guard, new QueueCommand.Send(shard, List.of(message))));
        }
        for (int i = 0; i < 10; i++) {
            var key = new CacheKey(USERS, "user" + i);
            var entry = new CacheCommand.NewEntry(
                    new EntryContent("text/plain", false, text("name " + i)),
                    Freshness.NEVER_EXPIRES,
                    List.of("people"));
            cluster.group("n1", groupOf(key.rooted(), 0, SAVED_GROUPS))
                    .submit(request(new CacheCommand.Write(key, entry, CacheCommand.ANY_VERSION, null)));
        }
    }

    private static Payload text(String text) {
        return new Payload(text.getBytes(StandardCharsets.UTF_8));
    }
}
