package io.holdfast.replica;

import io.holdfast.core.Command;
import io.holdfast.core.CommandOutcome;
import io.holdfast.core.EndsSession;
import io.holdfast.core.Event;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Guard;
import io.holdfast.core.GuardVerifier;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.Machine;
import io.holdfast.core.Primitive;
import io.holdfast.core.QueryableMachine;
import io.holdfast.core.Rejection;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Request;
import io.holdfast.core.ResourceCounter;
import io.holdfast.core.Result;
import io.holdfast.core.RowCodec;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.SessionAware;
import io.holdfast.core.SessionId;
import io.holdfast.core.SharedTable;
import io.holdfast.core.Stamp;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import io.holdfast.session.IdempotencyTable;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.session.SessionEvent;
import io.holdfast.session.SessionMachine;
import io.holdfast.session.SessionPrimitive;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine of one Raft group: sessions, idempotency keys and the group's primitives. It advances
 * only by applying log entries, request by request.
 *
 * <p>Before the requests of an entry, it acts on all deadlines up to the entry's time. Then, for each request: a retry
 * gets the same result again; the guard must hold; the implicit session is opened; the session must be alive and
 * belong to the principal of the request; the machine applies the command; every primitive is notified of the sessions
 * that ended; implicit sessions that no primitive uses end.
 *
 * <p>Invariants: INV-1 sequence grows with each step, by one unless a command asks for more, and never goes back;
 * INV-2 time never runs backwards; INV-3 no primitive keeps a row for a session that is not alive.
 */
public final class Replica implements UsageSource {

    /** Receives the state of a replica for a snapshot, one section for each primitive. */
    public interface SectionSink {

        /** Completes the previous section and starts a new one. */
        RowSink section(int number, int version);
    }

    /** The snapshot section of the idempotency table; primitives have lower numbers. */
    public static final int IDEMPOTENCY_SECTION = 250;

    public static final int IDEMPOTENCY_VERSION = 1;

    private record PrimitiveBinding<C extends Command, M extends Machine<C>>(Primitive<C, M> primitive, M machine) {

        static <C extends Command, M extends Machine<C>> PrimitiveBinding<C, M> of(
                Primitive<C, M> primitive, KeyValueStore keyValueStore) {
            return new PrimitiveBinding<>(primitive, primitive.newMachine(keyValueStore));
        }

        CommandOutcome<?> apply(Stamp at, Command command, int level) {
            return machine.apply(at, primitive.commandType().cast(command), level);
        }

        boolean growsBy(Command command) {
            return machine.growsBy(primitive.commandType().cast(command));
        }

        void countGrowth(Command command, ResourceCounter counter) {
            machine.countGrowth(primitive.commandType().cast(command), counter);
        }

        @Nullable
        Result answerWithoutLog(Command command, boolean isRemembered, long nowMillis) {
            var queryableMachine = queryableMachine();
            if (queryableMachine == null) {
                return null;
            }
            var own = primitive.commandType().cast(command);
            var result = queryableMachine.answerWithoutLog(own, nowMillis);
            return result == null && !isRemembered ? queryableMachine.rejectWithoutLog(own, nowMillis) : result;
        }

        @Nullable
        RemoteQueryResult attachment(Command command, Result result) {
            var queryableMachine = queryableMachine();
            return queryableMachine == null
                    ? null
                    : queryableMachine.attachment(primitive.commandType().cast(command), result);
        }

        @SuppressWarnings("unchecked") // commandType() casts every command to the type that the machine applies
        @Nullable
        QueryableMachine<C> queryableMachine() {
            return machine instanceof QueryableMachine<?> ? (QueryableMachine<C>) machine : null;
        }
    }

    private final Map<Integer, PrimitiveBinding<?, ?>> bindings = new TreeMap<>();
    private final Map<Class<?>, PrimitiveBinding<?, ?>> byCommand = new LinkedHashMap<>();
    private final Map<Class<?>, PrimitiveBinding<?, ?>> byQuery = new LinkedHashMap<>();
    private final SessionMachine sessions;
    private final IdempotencyTable idempotencyTable;
    private Stamp last = Stamp.ZERO;

    /** Creates an empty replica of a group with sessions and these primitives, with all state on the heap. */
    public Replica(List<? extends Primitive<?, ?>> primitives, RowCodec codec) {
        this(primitives, codec, _ -> new InMemoryKeyValueStore());
    }

    /**
     * Creates an empty replica of a group with sessions and these primitives.
     *
     * @param codec must know the results of these primitives
     * @param stores the key-value store of the primitive with this number
     */
    public Replica(
            List<? extends Primitive<?, ?>> primitives, RowCodec codec, IntFunction<? extends KeyValueStore> stores) {
        idempotencyTable = new IdempotencyTable(codec);
        var sessionBinding =
                PrimitiveBinding.of(SessionPrimitive.SESSIONS, stores.apply(SessionPrimitive.SESSIONS.number()));
        sessions = sessionBinding.machine();
        add(sessionBinding);
        primitives.forEach(primitive -> add(PrimitiveBinding.of(primitive, stores.apply(primitive.number()))));
    }

    private void add(PrimitiveBinding<?, ?> binding) {
        var primitive = binding.primitive();
        if (primitive.number() >= IDEMPOTENCY_SECTION || bindings.putIfAbsent(primitive.number(), binding) != null) {
            throw new IllegalArgumentException("primitive number " + primitive.number() + " is taken");
        }
        primitive.commands().forEach(tag -> byCommand.put(tag.type(), binding));
        primitive.inquiries().forEach(tag -> byQuery.put(tag.type(), binding));
        if (binding.machine() instanceof SessionAware sessionAware) {
            sessionAware.setSessionOptions(sessions);
        }
        if (binding.machine() instanceof SharedTable table) {
            table.sessionIndex().attributeBy(sessions::principalOf);
        }
    }

    /** Applies one committed entry. */
    public EntryOutcome apply(LogEntry entry) {
        var outcomes = new ArrayList<RequestOutcome>(entry.requests().size());
        var events = new ArrayList<Event>();
        last = new Stamp(last.sequence(), Math.max(last.millis(), entry.millis()));
        idempotencyTable.timePassed(last.millis());
        fireDeadlines(events);
        for (var request : entry.requests()) {
            last = new Stamp(Math.max(last.sequence() + 1, request.command().sequenceMin()), last.millis());
            outcomes.add(apply(last, request, events));
        }
        return new EntryOutcome(outcomes, events);
    }

    private void fireDeadlines(List<Event> events) {
        var deadline = nextDeadline();
        if (deadline.isEmpty() || deadline.getAsLong() > last.millis()) {
            return;
        }
        last = new Stamp(last.sequence() + 1, last.millis());
        int first = events.size();
        bindings.values().forEach(binding -> events.addAll(binding.machine().timePassed(last)));
        settle(last, null, events, first);
    }

    private RequestOutcome apply(Stamp at, Request request, List<Event> events) {
        if (request.key() == null) {
            return new RequestOutcome(perform(at, request, events), at.sequence(), false);
        }
        var answered = idempotencyTable.find(request.key());
        if (answered != null) {
            return answered.fingerprint() == request.fingerprint()
                    ? new RequestOutcome(answered.result(), answered.sequence(), true)
                    : new RequestOutcome(new Rejection.KeyReused(request.key().key()), at.sequence(), false);
        }
        var result = perform(at, request, events);
        if (!request.isRepeatedAfter(result)) {
            idempotencyTable.remember(new IdempotencyTable.Answered(
                    request.key(), request.fingerprint(), at.sequence(), at.millis(), result, request.revised()));
        }
        return new RequestOutcome(result, at.sequence(), false);
    }

    private Result perform(Stamp at, Request request, List<Event> events) {
        int first = events.size();
        var refusal = request.guard() == null ? null : refusal(request.guard(), request);
        if (refusal != null) {
            return refusal;
        }
        var principal = request.principal();
        var implicitSession = request.implicitSession();
        if (implicitSession != null) {
            var opened = sessions.open(at, implicitSession, principal);
            if (opened.result() instanceof Rejection rejection) {
                return rejection;
            }
            events.addAll(opened.events());
        }
        var commandOutcome = act(at, request.command(), principal, request.level());
        events.addAll(commandOutcome.events());
        var actor = request.command().session();
        settle(at, actor, events, first);
        if (actor != null) {
            sessions.coverLeases(at, actor, () -> leasedUntilMillis(actor));
        }
        return commandOutcome.result();
    }

    private long leasedUntilMillis(SessionId session) {
        return bindings.values().stream()
                .mapToLong(binding -> binding.machine().leasedUntilMillis(session))
                .max()
                .orElse(0);
    }

    private @Nullable Rejection refusal(Guard guard, Request request) {
        for (var binding : bindings.values()) {
            if (binding.machine() instanceof GuardVerifier fencingGuardCheck) {
                return fencingGuardCheck.refusal(guard, request);
            }
        }
        throw new IllegalStateException("no primitive of this group checks fencing tokens");
    }

    private CommandOutcome<?> act(Stamp at, Command command, String principal, int level) {
        if (command instanceof OpenSession open) {
            return sessions.open(at, open, principal);
        }
        var session = command.session();
        if (session != null && !sessions.isOpenTo(session, principal)) {
            return CommandOutcome.of(new Rejection.SessionForeign(session));
        }
        if (session != null && !sessions.touch(at, session)) {
            return CommandOutcome.of(new Rejection.SessionGone(session));
        }
        var binding = bindingOf(command);
        boolean hasShare = level >= FeatureBound.RECLAMATION && !principal.isEmpty();
        var refusal = hasShare && binding.machine() instanceof SharedTable table
                ? table.refusalBeyondShare(command, principal)
                : null;
        return refusal == null ? binding.apply(at, command, level) : CommandOutcome.of(refusal);
    }

    private PrimitiveBinding<?, ?> bindingOf(Command command) {
        var binding = byCommand.get(command.getClass());
        if (binding == null) {
            throw new IllegalStateException("no primitive of this group handles " + command.getClass());
        }
        return binding;
    }

    /** Processes the events from index {@code first} on, including any further events that this produces. */
    private void settle(Stamp at, @Nullable SessionId actor, List<Event> events, int first) {
        if (actor != null) {
            endIfUnused(actor, events);
        }
        for (int i = first; i < events.size(); i++) {
            var event = events.get(i);
            var session = event.session();
            if (session == null) {
                continue;
            }
            if (event instanceof SessionEvent.Ended ended) {
                bindings.values()
                        .forEach(binding -> events.addAll(binding.machine().sessionEnded(at, ended.session())));
            } else if (event instanceof EndsSession && sessions.isAlive(session)) {
                events.add(sessions.endForced(session));
            } else {
                endIfUnused(session, events);
            }
        }
    }

    private void endIfUnused(SessionId session, List<Event> events) {
        if (sessions.isImplicit(session)
                && bindings.values().stream()
                        .noneMatch(binding -> binding.machine().uses(session))) {
            events.add(sessions.endUnused(session));
        }
    }

    /** Answers a query from the current state. */
    public RemoteQueryResult query(RemoteQuery<?> remoteQuery, long nowMillis) {
        var binding = byQuery.get(remoteQuery.getClass());
        var queryableMachine = binding == null ? null : binding.queryableMachine();
        if (queryableMachine == null) {
            throw new IllegalStateException("no primitive of this group answers " + remoteQuery.getClass());
        }
        return queryableMachine.query(remoteQuery, nowMillis);
    }

    /**
     * The result of the request, if it is already certain and the request would change nothing; null if the request
     * must be applied. A retry must always be applied, so that it gets its original result regardless of the current
     * state.
     */
    public @Nullable Result answerWithoutLog(Request request, long nowMillis) {
        boolean hasConditions = request.guard() != null
                || request.implicitSession() != null
                || request.command().session() != null;
        boolean isRemembered = request.key() != null && !request.key().isMinted();
        return hasConditions || isAnswered(request)
                ? null
                : bindingOf(request.command()).answerWithoutLog(request.command(), isRemembered, nowMillis);
    }

    /** Whether this is a retry: a request under the same key has been answered before. */
    public boolean isAnswered(Request request) {
        return request.key() != null && idempotencyTable.find(request.key()) != null;
    }

    /** Whether the request may add to the state. A retry does not, because it gets its stored result. */
    public boolean growsBy(Request request) {
        var command = request.command();
        return command.needsRoom() && !isAnswered(request) && bindingOf(command).growsBy(command);
    }

    /** See {@link Machine#countGrowth}. */
    public void countGrowth(Command command, ResourceCounter counter) {
        bindingOf(command).countGrowth(command, counter);
    }

    /** The queues and caches to which the command would add. */
    public Set<LimitConsumer> consumersOf(Command command) {
        var consumers = new LinkedHashSet<LimitConsumer>();
        countGrowth(command, (kind, name, _) -> {
            if (kind == ResourceCounter.Kind.QUEUE) {
                consumers.add(LimitConsumer.queue(name.value()));
            } else if (kind == ResourceCounter.Kind.WRITTEN_KEY) {
                consumers.add(LimitConsumer.cache(name.value()));
            }
        });
        return consumers;
    }

    @Override
    public void reportUsage(UsageReport report) {
        idempotencyTable.reportUsage(report);
        bindings.values().forEach(binding -> binding.machine().reportUsage(report));
    }

    /** Additional data to return with this command's result; null if there is none. */
    public @Nullable RemoteQueryResult attachment(Command command, Result result) {
        return result instanceof Rejection ? null : bindingOf(command).attachment(command, result);
    }

    /** The earliest deadline of all primitives, in cluster milliseconds. */
    public OptionalLong nextDeadline() {
        long earliest = idempotencyTable.nextDeadline().orElse(Long.MAX_VALUE);
        for (var binding : bindings.values()) {
            earliest = Math.min(earliest, binding.machine().nextDeadline().orElse(Long.MAX_VALUE));
        }
        return earliest == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(earliest);
    }

    /** The sequence number and cluster time of the last state transition. */
    public Stamp last() {
        return last;
    }

    public SessionMachine sessions() {
        return sessions;
    }

    public int remembered() {
        return idempotencyTable.size();
    }

    /** How long idempotency keys are retained at the current load. */
    public long idempotencyWindowMillis(long nowMillis) {
        return idempotencyTable.windowMillis(nowMillis);
    }

    /** The estimated heap size of the whole state, see {@link Machine#heapBytes}. */
    public long heapBytes() {
        long bytes = idempotencyTable.heapBytes();
        for (var binding : bindings.values()) {
            bytes += binding.machine().heapBytes();
        }
        return bytes;
    }

    /** The machine of one of this group's primitives, for queries. */
    public <M extends Machine<?>> M machine(Primitive<?, M> primitive) {
        var binding = bindings.get(primitive.number());
        if (binding == null) {
            throw new IllegalArgumentException(primitive.name() + " is not hosted by this group");
        }
        @SuppressWarnings("unchecked") // the binding is looked up by the primitive's unique number
        var machine = (M) binding.machine();
        return machine;
    }

    /** Writes the whole state except {@link #last}, which is in the snapshot's header. */
    public void save(SectionSink sections) {
        bindings.values()
                .forEach(binding -> binding.machine()
                        .save(sections.section(
                                binding.primitive().number(),
                                binding.primitive().snapshotVersion())));
        idempotencyTable.save(sections.section(IDEMPOTENCY_SECTION, IDEMPOTENCY_VERSION));
    }

    /** Sets the time at which a snapshot was taken. Called once, on a new replica. */
    public void restore(Stamp at) {
        last = at;
    }

    /** Reads one section of a snapshot; throws if the section or its version is unknown. */
    public void load(int number, int version, RowSource rows) {
        if (number == IDEMPOTENCY_SECTION && version == IDEMPOTENCY_VERSION) {
            idempotencyTable.load(rows);
            return;
        }
        var binding = bindings.get(number);
        int newest = binding == null ? 0 : binding.primitive().snapshotVersion();
        if (binding == null || version > newest || version < Math.max(1, newest - 1)) {
            throw new IllegalArgumentException("unknown snapshot section " + number + " version " + version);
        }
        binding.machine().load(rows, version);
    }
}
