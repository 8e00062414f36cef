package io.holdfast.cache.protocol;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.model.Rule;
import io.holdfast.cache.protocol.SimulatedLog.Content;
import io.holdfast.cache.protocol.SimulatedLog.Effect;
import io.holdfast.cache.protocol.SimulatedLog.Order;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leader of one term, with its home agent. A deposed leader keeps running for a while, unaware of its successor.
 */
final class SimulatedHome implements HomeEffects {

    /** The tags of tagged content. */
    static final List<String> TAGS = List.of("t");

    static final long SLACK_MILLIS = 3;
    private static final HomeSettings SETTINGS = new HomeSettings(SimulatedNode.LEASE_MILLIS, 20, 2, 3, 60);

    final SimulatedNode on;
    final HomeAgent controller;
    private final SimulatedLog log;
    private final Rules rules;
    private final Consumer<Letter> network;
    private final Map<Long, Letter.Put> puts = new TreeMap<>();
    private final List<Letter.Down> orders = new ArrayList<>();
    /** The request for which a change is being started. */
    private Letter.@Nullable Put next;

    private long forced;
    /** The state that this home had applied when it was deposed; null while it is the leader. */
    private @Nullable Map<CacheKey, Content> frozen;

    private long clockMillis;
    /** The outdated state that this home had when it was elected; null once it has caught up. */
    private @Nullable Map<CacheKey, Content> behind;
    /** The Raft identity under which this home votes. */
    private final String name;

    private List<String> members;

    SimulatedHome(
            long term,
            SimulatedNode on,
            SimulatedGroup group,
            SimulatedLog log,
            Rules rules,
            Consumer<Letter> network) {
        this.on = on;
        this.members = group.members();
        this.name = group.name(on.number());
        this.log = log;
        this.rules = rules;
        this.network = network;
        this.controller = new HomeAgent(term, SETTINGS, this);
        this.clockMillis = log.millis();
    }

    void begin(long now) {
        log.sessions().forEach((node, session) -> {
            if (rules.keep(Rule.ALL_MAY_HOLD_AFTER_ELECTION)) {
                controller.inherit(node, session.incarnation(), session.renewal(), counted(node), on.clock(now));
            } else {
                controller.opened(node, session.incarnation(), session.renewal(), counted(node), on.clock(now));
            }
        });
    }

    /** Returns the lease duration that the home uses: the node's duration plus a safety margin. */
    private static long counted(String node) {
        return SimulatedNode.leaseMillis(node) * 102 / 100 + SLACK_MILLIS;
    }

    long term() {
        return controller.term();
    }

    String name() {
        return name;
    }

    /** Returns this home's view of the membership, which may be outdated. */
    List<String> members() {
        return members;
    }

    void membersAre(List<String> changed) {
        members = changed;
    }

    /** Makes this home lag: it has yet to apply some entries that were committed before its election. */
    void lag(Map<CacheKey, Content> applied) {
        behind = applied;
    }

    void catchUp() {
        behind = null;
    }

    boolean isReady() {
        return behind == null;
    }

    boolean leads() {
        return frozen == null;
    }

    void depose() {
        frozen = new TreeMap<>(log.contents());
    }

    /** Advances this home's clock, which never runs faster than real time. */
    void pass(long millis) {
        clockMillis += millis;
    }

    long clockMillis() {
        return clockMillis;
    }

    private Content content(CacheKey key) {
        var old = behind == null ? frozen : behind;
        return old == null ? log.content(key) : old.getOrDefault(key, Content.NOTHING);
    }

    private boolean isDue(Content content) {
        return clockMillis >= content.deadlineMillis();
    }

    void ask(Letter.Ask ask, boolean isConfirmed) {
        if (isConfirmed) {
            network.accept(new Letter.Confirmed(this, ask));
        } else if (!rules.keep(Rule.READ_BARRIER)) {
            answer(ask, 0);
        }
    }

    /**
     * Answers a read once leadership is confirmed. Returns false if the read must wait for a log entry to be applied.
     */
    boolean answer(Letter.Ask ask, long now) {
        var key = ask.read().key();
        if (!isReady() && rules.keep(Rule.HOME_IS_READY)) {
            return false;
        }
        if (isDue(content(key)) && rules.keep(Rule.DUE_WAITS_FOR_THE_LOG)) {
            return false;
        }
        var grant = controller.grantCopy(key, ask.node(), ask.read().incarnation(), on.clock(now));
        if (grant == null && mayForce(key)) {
            grant = force(key, ask.node(), ask.read().incarnation());
        }
        var content = content(key);
        if (isDue(content)) {
            content = new Content(content.version() + 1, true, false, Long.MAX_VALUE);
            grant = null;
        }
        var answer = new CacheAgent.Answer<>(grant, content, false, lives(content));
        network.accept(new Letter.Told(ask.node(), ask.read(), answer));
        return true;
    }

    private long lives(Content content) {
        long at = rules.keep(Rule.TIME_LEFT_BY_THE_CLOCK) ? clockMillis : log.millis();
        return content.deadlineMillis() == Long.MAX_VALUE ? Long.MAX_VALUE : (content.deadlineMillis() - at) * 98 / 100;
    }

    private boolean mayForce(CacheKey key) {
        boolean isSwept = controller.view(key).sweeping();
        boolean isBusy = controller.view(key).changes() > 0;
        return (isBusy && !isSwept && !rules.keep(Rule.NO_GRANT_WHILE_BUSY))
                || (isSwept && !isBusy && !rules.keep(Rule.TAG_IS_LOCKED));
    }

    /** Grants a copy in violation of the rules. */
    private @Nullable CopyGrant force(CacheKey key, String node, long incarnation) {
        var lease = controller.leases.live(node, incarnation);
        if (lease == null) {
            return null;
        }
        long number = 1_000_000 + ++forced;
        controller.directory().of(key).grant(lease.index, number);
        return new CopyGrant(controller.term(), number, incarnation, false);
    }

    void put(Letter.Put put, long now) {
        if (put.order() instanceof Order.Write write) {
            var dropped = put.write().dropped().stream()
                    .map(one -> rules.keep(Rule.DROP_NAMES_GRANT)
                            ? one
                            : new InvalidationScope.Dropped(one.key(), controller.term(), Long.MAX_VALUE))
                    .toList();
            if (!rules.keep(Rule.DROP_NAMES_GRANT) && dropped.isEmpty()) {
                dropped = List.of(new InvalidationScope.Dropped(write.key(), controller.term(), Long.MAX_VALUE));
            }
            var writer = new InvalidationScope.Writer(put.node(), put.write().incarnation(), dropped);
            change(put, new InvalidationScope(List.of(write.key()), List.of(), writer), now);
        } else if (put.order() instanceof Order.Purge purge) {
            boolean deletesCache = purge.deletesCache();
            var sweep = new InvalidationScope.Sweep(Keys.CACHE, deletesCache ? List.of() : TAGS, deletesCache);
            change(put, new InvalidationScope(List.of(), List.of(sweep), null), now);
        }
        acknowledgeFalsely();
    }

    private void change(Letter.Put put, InvalidationScope invalidationScope, long now) {
        next = put;
        long changeNumber = controller.change(invalidationScope, on.clock(now));
        puts.putIfAbsent(changeNumber, put);
        next = null;
    }

    private void acknowledgeFalsely() {
        for (var order : List.copyOf(orders)) {
            switch (order.order()) {
                case MessageToNode.Invalidate one
                when !rules.keep(Rule.ACKNOWLEDGED_BEFORE_PROPOSED) ->
                    controller.invalidated(
                            order.node(),
                            new MessageToHome.Invalidated(
                                    one.key(), one.term(), one.round(), MessageToHome.Use.NONE, null),
                            0);
                case MessageToNode.InvalidateTags one
                when !rules.keep(Rule.PURGE_ACKNOWLEDGED_BEFORE_PROPOSED) ->
                    controller.tagsInvalidated(
                            order.node(), new MessageToHome.TagsInvalidated(one.term(), one.round()), 0);
                default -> {}
            }
        }
        orders.clear();
    }

    @Override
    public void send(String node, MessageToNode message) {
        var letter = new Letter.Down(node, message);
        orders.add(letter);
        network.accept(letter);
    }

    @Override
    public void mayPropose(long changeNumber) {
        var put = puts.containsKey(changeNumber) ? puts.get(changeNumber) : next;
        if (put == null) {
            throw new IllegalStateException("nobody asked for " + changeNumber);
        }
        puts.put(changeNumber, put);
        if (leads()) {
            log.append(new SimulatedLog.Entry(put.order(), changeNumber, clockMillis));
        }
    }

    @Override
    public void answer(
            String node, CacheKey key, MessageToHome.RefreshRequest refreshRequest, @Nullable CopyGrant grant) {
        var content = content(key);
        boolean comes = grant != null && !isDue(content);
        var answer = comes ? new CacheAgent.Answer<>(grant, content, false, lives(content)) : null;
        network.accept(new Letter.Offered(node, key, refreshRequest.id(), answer));
    }

    @Override
    public void expire(String node, long incarnation, long renewal) {
        if (leads()) {
            log.append(new SimulatedLog.Entry(new Order.Expire(node, incarnation, renewal), 0, clockMillis));
        }
    }

    void up(String node, MessageToHome word, long now) {
        switch (word) {
            case MessageToHome.Invalidated done -> {
                controller.invalidated(node, done, on.clock(now));
                var refreshRequest = done.refreshRequest();
                if (refreshRequest != null && !rules.keep(Rule.REFRESHES_WAIT_FOR_THE_CHANGE)) {
                    answer(node, done.key(), refreshRequest, force(done.key(), node, refreshRequest.incarnation()));
                }
            }
            case MessageToHome.TagsInvalidated done -> controller.tagsInvalidated(node, done, on.clock(now));
            case MessageToHome.Evicted hint -> {
                var lease = controller.leases.find(node);
                var entry = controller.directory().find(hint.key());
                if (rules.keep(Rule.HINT_NAMES_GRANT) || lease == null || entry == null || !entry.isIdle()) {
                    controller.evicted(node, hint);
                } else {
                    entry.release(lease.index);
                }
            }
        }
    }

    /** Handles an applied log entry, which this home may have proposed itself. */
    void applied(Effect effect, long now) {
        catchUp();
        var millis = on.clock(now);
        switch (effect.entry().order()) {
            case Order.Open open -> {
                if (effect.isNew()) {
                    controller.opened(open.node(), open.incarnation(), 0, counted(open.node()), millis);
                }
            }
            case Order.Renew renew -> {
                if (effect.isNew()) {
                    controller.renewed(renew.node(), renew.incarnation(), renew.renewal(), millis);
                }
            }
            case Order.Expire expire -> {
                if (effect.isNew()) {
                    controller.expired(expire.node(), expire.incarnation(), millis);
                }
            }
            default -> finished(effect, millis);
        }
    }

    void finished(Effect effect, long millis) {
        long changeNumber = effect.entry().changeNumber();
        boolean tookEffect = effect.isNew() || !rules.keep(Rule.REPEATED_WRITES_BRING_NO_COPY);
        var put = puts.remove(changeNumber);
        var grant = controller.applied(changeNumber, tookEffect, millis);
        if (put == null) {
            return;
        }
        var key = put.order() instanceof Order.Write write ? write.key() : null;
        if (grant == null && key != null && tookEffect && !rules.keep(Rule.NO_GRANT_BEFORE_ANOTHER_WRITE)) {
            grant = controller.view(key).changes() > 0
                    ? force(key, put.node(), put.write().incarnation())
                    : null;
        }
        if (grant == null
                && key != null
                && tookEffect
                && !rules.keep(Rule.TAG_IS_LOCKED)
                && controller.view(key).sweeping()
                && controller.view(key).changes() == 0) {
            grant = force(key, put.node(), put.write().incarnation());
        }
        var written = new Content(effect.version(), isDelete(put), isTagged(put), Long.MAX_VALUE);
        boolean ages = put.order() instanceof Order.Write write && write.ages() && !write.deletes();
        long lives = ages ? SimulatedLog.LIVES_MILLIS * 98 / 100 : Long.MAX_VALUE;
        network.accept(new Letter.PutDone(
                put.node(), put.write(), key, new CacheAgent.Answer<>(grant, written, false, lives)));
    }

    private static boolean isDelete(Letter.Put put) {
        return put.order() instanceof Order.Write write && write.deletes();
    }

    private static boolean isTagged(Letter.Put put) {
        return put.order() instanceof Order.Write write && write.tagged();
    }

    /** Releases the lock of an entry although the write may be in the log. */
    void unlock(long changeNumber) {
        controller.withdrawn(changeNumber);
    }

    void lose(long changeNumber) {
        puts.remove(changeNumber);
        controller.lost(changeNumber);
    }
}
