package io.holdfast.queue.redis;

import static io.holdfast.queue.redis.MirrorKeys.bytes;
import static io.holdfast.queue.redis.MirrorKeys.text;

import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.holdfast.redis.RedisCalls;
import java.lang.module.ModuleDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataAccessException;
import org.springframework.data.domain.Range;
import org.springframework.data.redis.connection.Limit;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.ReturnType;
import org.springframework.data.redis.core.ScanOptions;

/**
 * The mirror in Redis. Every call may throw {@link Unreachable}. Nothing is retried here: all calls can be repeated,
 * and callers do so in their next comparison with the mirror.
 */
final class MirrorStore {

    /** A call to Redis failed: it is unreachable, too slow, too old, full or read-only. */
    static final class Unreachable extends RuntimeException {

        private static final long serialVersionUID = 1;

        Unreachable(String message, @Nullable Throwable cause) {
            super(message, cause);
        }

        /** Whether Redis refused a write because it has reached its memory limit. Removals still work. */
        boolean isFull() {
            return isOutOfMemory(this);
        }
    }

    /**
     * The size of a stream.
     *
     * @param last the number of the last message ever added; 0 if there is no stream
     */
    record Extent(long last, long length) {}

    private static final String READ_EXTENT = """
            local last, length = '0-0', 0
            local stream = redis.pcall('XINFO', 'STREAM', KEYS[1])
            if not stream['err'] then
              for i = 1, #stream, 2 do
                if stream[i] == 'last-generated-id' then last = stream[i + 1] end
                if stream[i] == 'length' then length = stream[i + 1] end
              end
            end
            """;

    private static final byte[] EXTENT = bytes(READ_EXTENT + "return {last, tostring(length)}");

    /**
     * Appends messages if the last id ever added to the stream is the one that the caller expects; returns the last id
     * afterwards. So each message is added once and in order, even if several nodes add messages or repeat a call.
     */
    private static final byte[] ADD = bytes(READ_EXTENT + """
            if last ~= ARGV[1] then return last end
            local at = 2
            while at <= #ARGV do
              local width = tonumber(ARGV[at + 1])
              redis.call('XADD', KEYS[1], ARGV[at], unpack(ARGV, at + 2, at + 1 + width))
              last = ARGV[at]
              at = at + 2 + width
            end
            return last""");

    /**
     * Removes up to a given number of entries between two ids, except the listed ones, and returns how many. Reading an
     * entry copies its payload, so the script reads only the gaps between the listed ids, one entry at a time.
     */
    private static final byte[] KEEP_ONLY = bytes("""
            local from, removed = ARGV[1], 0
            for i = 4, #ARGV + 1 do
              local to = ARGV[i] and '(' .. ARGV[i] or ARGV[2]
              while removed < tonumber(ARGV[3]) do
                local row = redis.call('XRANGE', KEYS[1], '(' .. from, to, 'COUNT', 1)[1]
                if not row then break end
                from = row[1]
                removed = removed + redis.call('XDEL', KEYS[1], from)
              end
              from = ARGV[i]
            end
            return removed""");

    /**
     * Sets fields of the manifest, even in a full Redis, where they record what did not fit. Redis checks its memory
     * only at the first write of a script, and HDEL needs none.
     */
    private static final byte[] PUT_MANIFEST = bytes("""
            redis.call('HDEL', KEYS[1], 'format')
            redis.call('HSET', KEYS[1], 'format', 1)
            for i = 1, #ARGV, 2 do redis.call('HSET', KEYS[1], ARGV[i], ARGV[i + 1]) end
            return 0""");

    /**
     * Returns the version and the run id of the server, and fails on a replica. A script reaches the server that receives
     * the writes, whereas Lettuce's {@code read-from} can send a plain INFO to one of its replicas. Both values are
     * empty if the server refuses INFO in scripts; only the periodic check then detects a restart.
     */
    private static final byte[] IDENTIFY = bytes(RedisCalls.REQUIRE_PRIMARY + """
            local server = tostring(redis.pcall('INFO', 'server'))
            return {string.match(server, 'redis_version:(%S+)') or '', string.match(server, 'run_id:(%w+)') or ''}""");

    /** Removes a hash field if it still has the expected value. */
    private static final byte[] FORGET = bytes("""
            if redis.call('HGET', KEYS[1], ARGV[1]) == ARGV[2] then return redis.call('HDEL', KEYS[1], ARGV[1]) end
            return 0""");

    /** The earliest Redis version that can trim a stream by id, and has exclusive ranges. */
    private static final ModuleDescriptor.Version OLDEST = ModuleDescriptor.Version.parse("6.2");

    private static final int REMOVALS_MAX = 100;
    private static final int SCAN_PAGE = 1_000;
    private static final int CONCURRENT_READS = 50;

    private final RedisCalls calls;
    private final CircuitBreaker breaker;
    private final MirrorKeys keys;

    MirrorStore(RedisCalls calls, CircuitBreaker breaker, MirrorKeys keys) {
        this.calls = calls;
        this.breaker = breaker;
        this.keys = keys;
    }

    private <T extends @Nullable Object> T ask(Function<RedisConnection, T> question) {
        return throughBreaker(() -> calls.run(question));
    }

    private <T extends @Nullable Object> T throughBreaker(Supplier<T> call) {
        try {
            return breaker.executeSupplier(call);
        } catch (CallNotPermittedException | DataAccessException e) {
            // The innermost cause has the error message of Redis.
            var why =
                    String.valueOf(NestedExceptionUtils.getMostSpecificCause(e).getMessage());

            throw new Unreachable(why, e);
        }
    }

    /** Runs a script on one key. */
    private <T> T eval(byte[] script, ReturnType type, byte[] key, List<byte[]> arguments) {
        var all = Stream.concat(Stream.of(key), arguments.stream()).toArray(byte[][]::new);
        return ask(redis -> redis.scriptingCommands().<T>eval(script, type, 1, all));
    }

    /** Before version 7, Redis puts the position in the script in front of the error. */
    static boolean isOutOfMemory(Throwable failure) {
        return String.valueOf(NestedExceptionUtils.getMostSpecificCause(failure).getMessage())
                .contains("OOM command not allowed");
    }

    /** The id of the cluster whose queues the mirror has; empty if it has none. */
    String owner() {
        var owner = ask(redis -> redis.stringCommands().get(keys.owner()));
        return owner == null ? "" : text(owner);
    }

    /**
     * The id of this run of the Redis server. After a restart of Redis, everything known about the mirror has to be
     * checked again.
     *
     * @throws Unreachable also if that Redis is too old, or a replica
     */
    String incarnation() {
        List<byte[]> server = eval(IDENTIFY, ReturnType.MULTI, keys.owner(), List.of());
        checkVersion(text(server.getFirst()));
        return text(server.getLast());
    }

    /** Rejects versions that are too old. A server without a readable version is accepted. */
    static void checkVersion(String version) {
        if (version.matches("[0-9]+(\\.[0-9]+)*")
                && ModuleDescriptor.Version.parse(version).compareTo(OLDEST) < 0) {
            throw new Unreachable("the mirror needs Redis " + OLDEST + " or later, and this is " + version, null);
        }
    }

    /** Makes this cluster the owner of the mirror if it has none; returns whether it did. */
    boolean claim(String owner) {
        return Boolean.TRUE.equals(ask(redis -> redis.stringCommands().setNX(keys.owner(), bytes(owner))));
    }

    void own(String owner) {
        ask(redis -> redis.stringCommands().set(keys.owner(), bytes(owner)));
    }

    /** Removes all keys of the mirror; the owner last, so that no worker writes meanwhile. */
    void clear() {
        ask(redis -> {
            var options = ScanOptions.scanOptions()
                    .match(keys.streams())
                    .count(SCAN_PAGE)
                    .build();
            try (var found = redis.keyCommands().scan(options)) {
                found.forEachRemaining(redis.keyCommands()::unlink);
            }
            return redis.keyCommands()
                    .unlink(keys.queues(), keys.sequences(), keys.manifest(), keys.progress(), keys.owner());
        });
    }

    Map<String, String> queues() {
        return hash(keys.queues());
    }

    void putQueue(String queue, String settings) {
        ask(redis -> redis.hashCommands().hSet(keys.queues(), bytes(queue), bytes(settings)));
    }

    /** Removes a queue if its entry has not changed since it was read; returns whether it did. */
    boolean forgetQueue(String queue, String seen) {
        return this.<Long>eval(FORGET, ReturnType.INTEGER, keys.queues(), List.of(bytes(queue), bytes(seen))) > 0;
    }

    void forget(MirrorStream stream) {
        ask(redis -> redis.hashCommands().hDel(keys.manifest(), bytes(stream.name())));
        ask(redis -> redis.keyCommands().unlink(keys.stream(stream)));
    }

    Map<String, String> manifest() {
        return hash(keys.manifest());
    }

    /** Sets fields of the manifest, and creates it if necessary. */
    void putManifest(Map<String, Long> fields) {
        var arguments = new ArrayList<byte[]>();
        fields.forEach((field, value) -> arguments.addAll(List.of(bytes(field), bytes(value.toString()))));
        eval(PUT_MANIFEST, ReturnType.INTEGER, keys.manifest(), arguments);
    }

    Extent extent(MirrorStream stream) {
        return ask(redis -> extent(redis, stream));
    }

    /**
     * Reads many extents with overlapping calls on the shared connection. One script for all would fail on a Redis that
     * distributes its keys.
     */
    Map<MirrorStream, Extent> extents(List<MirrorStream> streams) {
        if (streams.isEmpty()) {
            return Map.of();
        }
        return throughBreaker(() -> streams.stream()
                .gather(Gatherers.mapConcurrent(
                        CONCURRENT_READS, stream -> Map.entry(stream, calls.run(redis -> extent(redis, stream)))))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    private Extent extent(RedisConnection redis, MirrorStream stream) {
        List<byte[]> reply = redis.scriptingCommands().eval(EXTENT, ReturnType.MULTI, 1, keys.stream(stream));
        return new Extent(MirrorRow.number(text(reply.getFirst())), Long.parseLong(text(reply.getLast())));
    }

    Map<String, String> sequences() {
        return hash(keys.sequences());
    }

    void putSequence(String group, long sequence) {
        ask(redis -> redis.hashCommands().hSet(keys.sequences(), bytes(group), bytes(Long.toString(sequence))));
    }

    private Map<String, String> hash(byte[] key) {
        var found = new TreeMap<String, String>();
        var all = ask(redis -> redis.hashCommands().hGetAll(key));
        if (all != null) {
            all.forEach((field, value) -> found.put(text(field), text(value)));
        }
        return found;
    }

    /** The number of the last restored message of the shard; 0 if there is none. */
    long progress(MirrorStream stream) {
        var last = ask(redis -> redis.hashCommands().hGet(keys.progress(), keys.stream(stream)));
        return last == null ? 0 : Long.parseLong(text(last));
    }

    void putProgress(MirrorStream stream, long number) {
        ask(redis -> redis.hashCommands().hSet(keys.progress(), keys.stream(stream), bytes(Long.toString(number))));
    }

    void forgetProgress() {
        ask(redis -> redis.keyCommands().unlink(keys.progress()));
    }

    /**
     * Appends messages, in the order of their numbers, if {@code last} is the number of the last message ever added;
     * otherwise adds none. Returns the number of the last message ever added afterwards.
     */
    long add(MirrorStream stream, long last, List<MirrorRow> rows) {
        var arguments = new ArrayList<byte[]>();
        arguments.add(bytes(MirrorRow.entryId(last)));
        for (var row : rows) {
            var fields = row.fields();
            arguments.add(bytes(MirrorRow.entryId(row.number())));
            arguments.add(bytes(Integer.toString(fields.size())));
            arguments.addAll(fields);
        }
        return MirrorRow.number(text(eval(ADD, ReturnType.VALUE, keys.stream(stream), arguments)));
    }

    /** Removes the messages before this number; returns how many there were. */
    long removeBefore(MirrorStream stream, long number) {
        var removed = ask(
                redis -> redis.execute("XTRIM", keys.stream(stream), bytes("MINID"), bytes(MirrorRow.entryId(number))));
        return removed instanceof Long count ? count : 0;
    }

    /**
     * Removes the messages after one number and up to another, except those in {@code living}, which is in ascending
     * order; returns how many were removed.
     */
    long keepOnly(MirrorStream stream, long after, long upTo, List<Long> living) {
        var arguments = new ArrayList<byte[]>();
        arguments.add(bytes(MirrorRow.entryId(after)));
        arguments.add(bytes(MirrorRow.entryId(upTo)));
        arguments.add(bytes(Integer.toString(REMOVALS_MAX)));
        living.stream()
                .filter(number -> number > after && number <= upTo)
                .forEach(number -> arguments.add(bytes(MirrorRow.entryId(number))));
        long removed = 0;
        long latest;
        do {
            latest = eval(KEEP_ONLY, ReturnType.INTEGER, keys.stream(stream), arguments);
            removed += latest;
        } while (latest == REMOVALS_MAX);
        return removed;
    }

    /** Reads the first messages after this number, in order. */
    List<MirrorRow> read(MirrorStream stream, long after, int limit) {
        var range = Range.rightUnbounded(Range.Bound.exclusive(MirrorRow.entryId(after)));
        var records = ask(redis -> redis.streamCommands()
                .xRange(keys.stream(stream), range, Limit.limit().count(limit)));
        if (records == null) {
            return List.of();
        }
        return records.stream()
                .map(entry -> MirrorRow.read(entry.getId().getValue(), entry.getValue()))
                .toList();
    }
}
