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
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataAccessException;
import org.springframework.data.domain.Range;
import org.springframework.data.redis.connection.Limit;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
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
     * Appends messages if the last id ever added to the stream is the one that the caller expects; returns the last id
     * afterwards. So each message is added once and in order, even if several nodes add messages or repeat a call.
     */
    private static final byte[] ADD = bytes("""
            local last = '0-0'
            local stream = redis.pcall('XINFO', 'STREAM', KEYS[1])
            if not stream['err'] then
              for i = 1, #stream, 2 do
                if stream[i] == 'last-generated-id' then last = stream[i + 1] end
              end
            end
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
     * Removes the entries between two ids, except the listed ones. Returns the last id checked if there are more
     * entries.
     */
    private static final byte[] KEEP_ONLY = bytes("""
            local living = {}
            for i = 4, #ARGV do living[ARGV[i]] = true end
            local rows = redis.call('XRANGE', KEYS[1], '(' .. ARGV[1], ARGV[2], 'COUNT', ARGV[3])
            local gone = 0
            for _, row in ipairs(rows) do
              if not living[row[1]] then gone = gone + redis.call('XDEL', KEYS[1], row[1]) end
            end
            if #rows < tonumber(ARGV[3]) then return {tostring(gone), ''} end
            return {tostring(gone), rows[#rows][1]}""");

    /** Removes a hash field if it still has the expected value. */
    private static final byte[] FORGET = bytes("""
            if redis.call('HGET', KEYS[1], ARGV[1]) == ARGV[2] then return redis.call('HDEL', KEYS[1], ARGV[1]) end
            return 0""");

    /** The earliest Redis version that can trim a stream by id, and has exclusive ranges. */
    private static final ModuleDescriptor.Version OLDEST = ModuleDescriptor.Version.parse("6.2");

    private static final int KEEP_SCAN_MAX = 1_000;
    private static final int SCAN_PAGE = 1_000;

    private final RedisCalls calls;
    private final CircuitBreaker breaker;
    private final MirrorKeys keys;

    MirrorStore(RedisConnectionFactory factory, CircuitBreaker breaker, MirrorKeys keys) {
        this.calls = new RedisCalls(factory);
        this.breaker = breaker;
        this.keys = keys;
    }

    private <T extends @Nullable Object> T ask(Function<RedisConnection, T> question) {
        try {
            return breaker.executeSupplier(() -> calls.run(question));
        } catch (CallNotPermittedException | DataAccessException e) {
            // The innermost cause has the error message of Redis.
            var why =
                    String.valueOf(NestedExceptionUtils.getMostSpecificCause(e).getMessage());

            throw new Unreachable(why, e);
        }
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
     * @throws Unreachable also if that Redis is too old
     */
    String incarnation() {
        var server = ask(redis -> redis.serverCommands().info("server"));
        if (server == null) {
            return "";
        }
        checkVersion(server.getProperty("redis_version", ""));
        return server.getProperty("run_id", "");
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
            return redis.keyCommands().unlink(keys.queues(), keys.sequences(), keys.progress(), keys.owner());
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
        return ask(redis -> redis.scriptingCommands()
                        .<Long>eval(FORGET, ReturnType.INTEGER, 1, keys.queues(), bytes(queue), bytes(seen)))
                > 0;
    }

    void forget(MirrorStream stream) {
        ask(redis -> redis.keyCommands().unlink(keys.stream(stream)));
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
        arguments.add(keys.stream(stream));
        arguments.add(bytes(MirrorRow.entryId(last)));
        for (var row : rows) {
            var fields = row.fields();
            arguments.add(bytes(MirrorRow.entryId(row.number())));
            arguments.add(bytes(Integer.toString(fields.size())));
            arguments.addAll(fields);
        }
        var all = arguments.toArray(byte[][]::new);
        return MirrorRow.number(
                text(ask(redis -> redis.scriptingCommands().<byte[]>eval(ADD, ReturnType.VALUE, 1, all))));
    }

    /** Removes the messages before this number; returns how many there were. */
    long removeBefore(MirrorStream stream, long number) {
        var removed = ask(
                redis -> redis.execute("XTRIM", keys.stream(stream), bytes("MINID"), bytes(MirrorRow.entryId(number))));
        return removed instanceof Long count ? count : 0;
    }

    /**
     * Removes the messages after one number and up to another, except those in {@code living}; returns how many were
     * removed.
     */
    long keepOnly(MirrorStream stream, long after, long upTo, List<Long> living) {
        long removed = 0;
        var from = MirrorRow.entryId(after);
        while (!from.isEmpty()) {
            var arguments = new ArrayList<byte[]>();
            arguments.add(keys.stream(stream));
            arguments.add(bytes(from));
            arguments.add(bytes(MirrorRow.entryId(upTo)));
            arguments.add(bytes(Integer.toString(KEEP_SCAN_MAX)));
            living.forEach(number -> arguments.add(bytes(MirrorRow.entryId(number))));
            var all = arguments.toArray(byte[][]::new);
            List<byte[]> reply =
                    ask(redis -> redis.scriptingCommands().<List<byte[]>>eval(KEEP_ONLY, ReturnType.MULTI, 1, all));
            removed += Long.parseLong(text(reply.getFirst()));
            from = text(reply.getLast());
        }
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
