package io.holdfast.wire;

import io.holdfast.cache.catalog.CacheCatalogPrimitive;
import io.holdfast.cache.partition.CachePrimitive;
import io.holdfast.core.Command;
import io.holdfast.core.Primitive;
import io.holdfast.core.Result;
import io.holdfast.core.TypeTag;
import io.holdfast.election.ElectionPrimitive;
import io.holdfast.fence.FencePrimitive;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.membergroup.MemberGroupPrimitive;
import io.holdfast.nodes.NodePrimitive;
import io.holdfast.queue.catalog.QueueCatalogPrimitive;
import io.holdfast.queue.shard.QueuePrimitive;
import io.holdfast.security.apikey.ApiKeyPrimitive;
import io.holdfast.semaphore.SemaphorePrimitive;
import io.holdfast.session.IdempotencyTable;
import io.holdfast.session.SessionPrimitive;
import io.holdfast.session.SessionView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** All types with a wire format, for tests that apply to each of them. */
final class WireTypes {

    /** All primitives except sessions, which every group includes implicitly. */
    static final List<Primitive<?, ?>> PRIMITIVES = List.of(
            LockPrimitive.LOCKS,
            SemaphorePrimitive.SEMAPHORES,
            ElectionPrimitive.ELECTIONS,
            MemberGroupPrimitive.GROUPS,
            QueueCatalogPrimitive.CATALOG,
            QueuePrimitive.QUEUES,
            CacheCatalogPrimitive.CACHES,
            CachePrimitive.CACHE,
            FencePrimitive.FENCES,
            ApiKeyPrimitive.KEYS,
            NodePrimitive.NODES);

    static final List<Primitive<?, ?>> ALL = List.of(
            SessionPrimitive.SESSIONS,
            LockPrimitive.LOCKS,
            SemaphorePrimitive.SEMAPHORES,
            ElectionPrimitive.ELECTIONS,
            MemberGroupPrimitive.GROUPS,
            QueueCatalogPrimitive.CATALOG,
            QueuePrimitive.QUEUES,
            CacheCatalogPrimitive.CACHES,
            CachePrimitive.CACHE,
            FencePrimitive.FENCES,
            ApiKeyPrimitive.KEYS,
            NodePrimitive.NODES);

    private static final String MEMO = "memo";

    private static final Map<String, List<String>> ROWS = Map.ofEntries(
            Map.entry("session", List.of(SessionView.class.getName())),
            Map.entry(
                    "lock",
                    List.of(
                            "io.holdfast.lock.LockSnapshot$Counts",
                            "io.holdfast.lock.LockSnapshot$LockRow",
                            "io.holdfast.lock.LockWaiter",
                            "io.holdfast.lock.LockTicketTable$Unclaimed",
                            "io.holdfast.lock.EndedLockTicket",
                            "io.holdfast.lock.VictimHistory$VictimRecord",
                            "io.holdfast.lock.Deadlock",
                            "io.holdfast.lock.ForcedRelease")),
            Map.entry(
                    "semaphore",
                    List.of(
                            "io.holdfast.semaphore.SemaphoreSnapshot$Count",
                            "io.holdfast.semaphore.SemaphoreSnapshot$SemaphoreRow",
                            "io.holdfast.semaphore.EndedSemaphoreTicket")),
            Map.entry(
                    "election",
                    List.of(
                            "io.holdfast.election.ElectionSnapshot$Head",
                            "io.holdfast.election.ElectionSnapshot$ElectionRow",
                            "io.holdfast.election.ElectionWaiter",
                            "io.holdfast.election.ElectionSnapshot$VacantRow",
                            "io.holdfast.election.EndedElectionTicket")),
            Map.entry(
                    "membership",
                    List.of(
                            "io.holdfast.membergroup.MemberGroupMachine$Head",
                            "io.holdfast.membergroup.MemberGroupMachine$GroupRow",
                            "io.holdfast.membergroup.GroupMember",
                            "io.holdfast.membergroup.MemberGroupMachine$EmptyRow")),
            Map.entry(
                    "queue",
                    List.of(
                            "io.holdfast.queue.shard.ShardSnapshot$Shards",
                            "io.holdfast.queue.shard.ShardSnapshot$ShardRow",
                            "io.holdfast.queue.shard.GroupRateTable$GroupRate",
                            "io.holdfast.queue.shard.ShardSnapshot$GroupInLine",
                            "io.holdfast.queue.shard.ShardSnapshot$Block",
                            "io.holdfast.queue.ScheduleRow")),
            Map.entry("key", List.of("io.holdfast.security.apikey.ApiKeyView")),
            Map.entry(
                    "roster",
                    List.of(
                            "io.holdfast.nodes.NodeMachine$Head",
                            "io.holdfast.nodes.NodeMachine$AllotmentCount",
                            "io.holdfast.nodes.Topology",
                            "io.holdfast.nodes.ReplicaAssignment",
                            "io.holdfast.nodes.NodeRecord")),
            Map.entry("fence", List.of("io.holdfast.fence.FencingTokenTable$Mark")),
            Map.entry(
                    "catalogue",
                    List.of(
                            "io.holdfast.queue.catalog.QueueCatalogMachine$Head",
                            "io.holdfast.queue.catalog.QueueDefinition")),
            Map.entry(
                    "caches",
                    List.of(
                            "io.holdfast.cache.catalog.CacheCatalogMachine$Head",
                            "io.holdfast.cache.catalog.CacheDefinition")),
            Map.entry(
                    "cache",
                    List.of(
                            "io.holdfast.cache.partition.PartitionSnapshot$Head",
                            "io.holdfast.cache.partition.PartitionSnapshot$PartRow",
                            "io.holdfast.cache.partition.TagPurges$FloorRow")));

    /** A single command, encoded as in a request. */
    record OneCommand(Command command) {}

    /** A single result, encoded as in the idempotency table. */
    record OneResult(Result result) {}

    /**
     * A type with a golden file.
     *
     * @param folder the name of its primitive, or of the idempotency table
     * @param kind command, result or row
     */
    record Frozen(String folder, String kind, int number, int version, Class<? extends Record> type) {

        String file() {
            var name =
                    type.getSimpleName().replaceAll("(?<=[a-z])(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
            return folder + "/" + (kind.equals("row") ? "row-" : "") + name + "-v" + version + ".hex";
        }

        /** Wraps a command or result in a record that declares its base type; a row needs no wrapper. */
        Record wrap(Record value) {
            return switch (kind) {
                case "command" -> new OneCommand((Command) value);
                case "result" -> new OneResult((Result) value);
                default -> value;
            };
        }

        Class<? extends Record> wrapper() {
            return switch (kind) {
                case "command" -> OneCommand.class;
                case "result" -> OneResult.class;
                default -> type;
            };
        }

        @Override
        public String toString() {
            return file();
        }
    }

    private WireTypes() {}

    static List<Frozen> frozen() {
        var all = new ArrayList<Frozen>();
        for (var primitive : ALL) {
            primitive.commands().forEach(tag -> all.add(frozen(primitive, "command", tag)));
            primitive.results().forEach(tag -> all.add(frozen(primitive, "result", tag)));
            for (var row : ROWS.getOrDefault(primitive.name(), List.of())) {
                all.add(new Frozen(primitive.name(), "row", 0, primitive.snapshotVersion(), recordNamed(row)));
            }
        }
        all.add(new Frozen(MEMO, "row", 0, 1, IdempotencyTable.Answered.class));
        return all;
    }

    private static Frozen frozen(Primitive<?, ?> primitive, String kind, TypeTag<?> tag) {
        return new Frozen(
                primitive.name(), kind, tag.number(), tag.version(), tag.type().asSubclass(Record.class));
    }

    private static Class<? extends Record> recordNamed(String name) {
        try {
            return Class.forName(name).asSubclass(Record.class);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    static List<Frozen> commands() {
        return frozen().stream().filter(each -> each.kind().equals("command")).toList();
    }

    static List<Frozen> results() {
        return frozen().stream().filter(each -> each.kind().equals("result")).toList();
    }
}
