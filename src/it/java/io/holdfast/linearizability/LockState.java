package io.holdfast.linearizability;

import static io.holdfast.linearizability.HoldMode.X;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The state of a lock, as inferred from the clients' observations.
 *
 * <p>An epoch begins when a free lock is granted, and with a conversion to or from exclusive; all holders in an epoch
 * share its token. If {@code tokenIsKnown}, {@code token} is the epoch's token. Otherwise it is a lower bound, because
 * no client has seen the token of a grant whose outcome is unknown. While the lock is free, {@code token} is less than
 * the next token.
 */
record LockState(long token, boolean tokenIsKnown, Map<String, Hold> holders) {

    static final LockState NEW = new LockState(0, true, Map.of());

    /** One owner's hold. {@code unheard} means that no client knows of it yet, and that it may expire at any time. */
    record Hold(HoldMode mode, int count, boolean unheard) {}

    LockState {
        holders = new TreeMap<>(holders);
    }

    boolean isFree() {
        return holders.isEmpty();
    }

    boolean holds(String owner) {
        return holders.containsKey(owner);
    }

    int count(String owner) {
        var hold = holders.get(owner);
        return hold == null ? 0 : hold.count();
    }

    /** Whether the mode conflicts with no other holder. */
    boolean admits(String owner, HoldMode mode) {
        return holders.entrySet().stream()
                .allMatch(holder -> holder.getKey().equals(owner)
                        || mode.agreesWith(holder.getValue().mode()));
    }

    boolean isHeldByOthers(String owner) {
        return holders.size() > (holds(owner) ? 1 : 0);
    }

    HoldMode mode(String owner) {
        return held(owner).mode();
    }

    LockState granted(String owner, HoldMode wanted, boolean unheard) {
        return with(owner, new Hold(holds(owner) ? mode(owner) : wanted, count(owner) + 1, unheard));
    }

    LockState released(String owner, boolean all) {
        if (!all && count(owner) > 1) {
            return with(owner, new Hold(mode(owner), count(owner) - 1, false));
        }
        var after = new TreeMap<>(holders);
        after.remove(owner);
        return new LockState(token, tokenIsKnown || after.isEmpty(), after);
    }

    /** Whether the conversion of a hold begins a new epoch. */
    boolean beginsEpoch(String owner, HoldMode to) {
        return mode(owner) != to && (mode(owner) == X || to == X);
    }

    LockState converted(String owner, HoldMode to) {
        return with(owner, new Hold(to, count(owner), false));
    }

    private Hold held(String owner) {
        return Objects.requireNonNull(holders.get(owner));
    }

    private LockState with(String owner, Hold hold) {
        var after = new TreeMap<>(holders);
        after.put(owner, hold);
        return new LockState(token, tokenIsKnown, after);
    }

    /** The state after a new epoch begins with the given token; empty if the token does not increase. */
    Optional<LockState> opened(long next) {
        return next > token ? Optional.of(new LockState(next, true, holders)) : Optional.empty();
    }

    /** The state after a new epoch begins with a token that no client has seen. */
    LockState openedUnseen() {
        return new LockState(token, false, holders);
    }

    /** The state after a client has observed this token; empty if the current epoch cannot have that token. */
    Optional<LockState> seen(long seenToken) {
        if (tokenIsKnown) {
            return seenToken == token ? Optional.of(this) : Optional.empty();
        }
        return seenToken > token ? Optional.of(new LockState(seenToken, true, holders)) : Optional.empty();
    }

    /** This state, and every state that results when some of the {@code unheard} holds expire. */
    List<LockState> withHoldsTakenBack() {
        List<LockState> states = new ArrayList<>(List.of(this));
        if (holders.values().stream().noneMatch(Hold::unheard)) {
            return states;
        }
        for (int i = 0; i < states.size(); i++) {
            var state = states.get(i);
            state.holders.forEach((owner, hold) -> {
                var without = state.released(owner, true);
                if (hold.unheard() && !states.contains(without)) {
                    states.add(without);
                }
            });
        }
        return states;
    }

    @Override
    public String toString() {
        return isFree()
                ? "free, last token %d".formatted(token)
                : "held by %s, token %s%d".formatted(holders, tokenIsKnown ? "" : "above ", token);
    }
}
