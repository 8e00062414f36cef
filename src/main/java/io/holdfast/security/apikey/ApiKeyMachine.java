package io.holdfast.security.apikey;

import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Deadlines;
import io.holdfast.core.Event;
import io.holdfast.core.Limit;
import io.holdfast.core.Machine;
import io.holdfast.core.MetadataMachine;
import io.holdfast.core.Ranges;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Stamp;
import io.holdfast.core.Topic;
import io.holdfast.core.UsageReport;
import io.holdfast.security.apikey.ApiKeyCommand.Begin;
import io.holdfast.security.apikey.ApiKeyCommand.Create;
import io.holdfast.security.apikey.ApiKeyCommand.Revoke;
import io.holdfast.security.apikey.ApiKeyResult.Begun;
import io.holdfast.security.apikey.ApiKeyResult.Created;
import io.holdfast.security.apikey.ApiKeyResult.Reason;
import io.holdfast.security.apikey.ApiKeyResult.Refused;
import io.holdfast.security.apikey.ApiKeyResult.Revoked;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The API keys, and the principal that each one authenticates. Only hashes of the secrets are stored, so nobody can
 * learn a key from the log or a snapshot.
 *
 * <p>Invariants: INV-1 a principal has at most {@link ApiKeyLimits#LIVE_MAX} keys; INV-2 the last unrestricted admin key
 * cannot be revoked.
 */
public final class ApiKeyMachine implements Machine<ApiKeyCommand>, MetadataMachine {

    private final TreeMap<ApiKeyId, ApiKeyView> keys = new TreeMap<>();
    private final Deadlines<ApiKeyId> expiries = new Deadlines<>();
    private long revision;

    @Override
    public CommandOutcome<?> apply(Stamp at, ApiKeyCommand command) {
        return switch (command) {
            case Create create -> create(at, create);
            case Revoke revoke -> revoke(revoke);
            case Begin begin -> begin(at, begin);
        };
    }

    private CommandOutcome<?> create(Stamp at, Create create) {
        if (keys.containsKey(create.key())) {
            return refused(Reason.TAKEN);
        }
        if (liveCount(create.principal()) >= ApiKeyLimits.LIVE_MAX) {
            return refused(Reason.LIVE_MAX);
        }
        if (keys.size() >= ApiKeyLimits.KEYS_MAX) {
            return refused(Reason.KEYS_MAX);
        }
        long expires = create.ttlMillis() == 0 ? 0 : at.millis() + create.ttlMillis();
        put(new ApiKeyView(create.key(), create.principal(), create.hash(), create.access(), at.millis(), expires));
        return CommandOutcome.of(new Created(create.key()), new ApiKeyEvent.Created(create.key(), create.principal()));
    }

    private CommandOutcome<?> begin(Stamp at, Begin begin) {
        return hasAdmin()
                ? CommandOutcome.of(new Begun())
                : create(at, new Create(begin.key(), begin.principal(), begin.hash(), Access.ALL, 0));
    }

    private CommandOutcome<?> revoke(Revoke revoke) {
        var key = keys.get(revoke.key());
        if (key == null) {
            return refused(Reason.UNKNOWN);
        }
        if (isAdmin(key)
                && keys.values().stream().filter(ApiKeyMachine::isAdmin).count() == 1) {
            return refused(Reason.LAST_ADMIN);
        }
        remove(key);
        return CommandOutcome.of(
                new Revoked(key.key()), new ApiKeyEvent.Ended(key.key(), key.principal(), ApiKeyEvent.Cause.REVOKED));
    }

    private static CommandOutcome<?> refused(Reason reason) {
        return CommandOutcome.of(new Refused(reason));
    }

    private void put(ApiKeyView key) {
        keys.put(key.key(), key);
        revision++;
        if (key.expiresMillis() != 0) {
            expiries.set(key.key(), key.expiresMillis());
        }
    }

    private void remove(ApiKeyView key) {
        keys.remove(key.key());
        revision++;
        expiries.clear(key.key());
    }

    private long liveCount(String principal) {
        return keys.values().stream()
                .filter(key -> key.principal().equals(principal))
                .count();
    }

    private static boolean isAdmin(ApiKeyView key) {
        return key.access().role() == AccessRole.ADMIN && key.access().isEverywhere();
    }

    /** Whether there is an unrestricted admin key. */
    public boolean hasAdmin() {
        return keys.values().stream().anyMatch(ApiKeyMachine::isAdmin);
    }

    /** The unrestricted admin keys, in order of id. */
    public List<ApiKeyView> admins() {
        return keys.values().stream().filter(ApiKeyMachine::isAdmin).toList();
    }

    public @Nullable ApiKeyView find(ApiKeyId key) {
        return keys.get(key);
    }

    public int count() {
        return keys.size();
    }

    /** Up to {@code limit} keys whose principal starts with the prefix, in order of id, after {@code after}. */
    public List<ApiKeyView> list(String prefix, @Nullable ApiKeyId after, int limit) {
        var rest = after == null ? keys : keys.tailMap(after, false);
        return Ranges.stream(rest.values())
                .filter(key -> key.principal().startsWith(prefix))
                .limit(limit)
                .toList();
    }

    @Override
    public List<Event> timePassed(Stamp at) {
        var events = new ArrayList<Event>();
        for (var due = expiries.pollDue(at.millis()); due != null; due = expiries.pollDue(at.millis())) {
            var key = keys.remove(due);
            if (key == null) {
                throw new IllegalStateException("deadline for an unknown key: " + due);
            }
            revision++;
            events.add(new ApiKeyEvent.Ended(due, key.principal(), ApiKeyEvent.Cause.EXPIRED));
        }
        return events;
    }

    @Override
    public OptionalLong nextDeadline() {
        return expiries.next();
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public Topic changes() {
        return new ApiKeyEvent.KeyTopic();
    }

    @Override
    public void save(RowSink rows) {
        keys.values().forEach(rows::put);
    }

    @Override
    public void load(RowSource rows, int version) {
        while (rows.hasNext()) {
            put(rows.take(ApiKeyView.class));
        }
    }

    @Override
    public void reportUsage(UsageReport report) {
        report.add(Limit.API_KEYS, keys.size(), ApiKeyLimits.KEYS_MAX);
    }
}
