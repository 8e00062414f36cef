package io.holdfast.simulation.invariant;

import io.holdfast.core.TicketId;
import io.holdfast.lock.AcquireOptions;
import io.holdfast.lock.LockCommand.Convert;
import io.holdfast.lock.LockEvent.GrantedToWaiter;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.lock.LockView;
import io.holdfast.lock.LockWaiter;
import java.util.HashSet;
import java.util.Set;

/** INV-3 and INV-4 of locks: no request overtakes a conflicting earlier waiter, and no waiter could be granted now. */
public final class NoWaiterIsOvertaken implements Invariant {

    private final Set<TicketId> conversions = new HashSet<>();

    @Override
    public void happened(Seen seen) {
        for (var lock : seen.locks()) {
            lock.waiters().stream().filter(LockWaiter::conversion).forEach(waiter -> conversions.add(waiter.ticket()));
        }
        seen.locks().forEach(this::firstWaiterIsBlocked);
        for (int place = 0; place < seen.step().outcomes().size(); place++) {
            var outcome = seen.step().outcomes().get(place);
            if (!outcome.replayed() && outcome.result() instanceof Granted granted && granted.holdCount() == 1) {
                overtookNobody(seen, granted.lock(), granted.mode(), seen.sequenceOf(place));
            }
        }
        for (var event : seen.step().events()) {
            if (event instanceof GrantedToWaiter handed && !isConversion(seen, handed)) {
                seen.lock(handed.lock()).holders().stream()
                        .filter(holder -> holder.owner().equals(handed.owner())
                                && holder.token().equals(handed.token()))
                        .forEach(holder -> overtookNobody(
                                seen,
                                handed.lock(),
                                holder.mode(),
                                handed.ticket().value()));
            }
        }
    }

    private void firstWaiterIsBlocked(LockView lock) {
        if (!lock.waiters().isEmpty()) {
            var first = lock.waiters().getFirst();
            var wanted = first.mode(lock.lock());
            boolean blocked = lock.holders().stream()
                    .anyMatch(holder -> !holder.owner().equals(first.owner()) && conflict(holder.mode(), wanted));
            boolean elsewhere = first.wants().size() > 1 || lock.delayedUntilMillis() > 0;
            claim(blocked || elsewhere, "the first waiter is blocked by nothing", lock);
        }
    }

    private void overtookNobody(Seen seen, LockName name, LockMode granted, long arrived) {
        var lock = seen.lock(name);
        boolean overtook = lock.waiters().stream()
                .anyMatch(waiter -> waiter.ticket().value() < arrived
                        && !waiter.conversion()
                        && waiter.options().strategy() == AcquireOptions.Strategy.RESERVE
                        && conflict(waiter.mode(name), granted));
        claim(!overtook, "an earlier waiter was overtaken", arrived, lock);
    }

    /** Whether the grant is a conversion, which may overtake other waiters. */
    private boolean isConversion(Seen seen, GrantedToWaiter handed) {
        return conversions.contains(handed.ticket())
                || seen.entry().requests().stream()
                        .anyMatch(request -> request.command() instanceof Convert convert
                                && convert.session().equals(handed.session()));
    }

    private static boolean conflict(LockMode one, LockMode other) {
        return one == LockMode.X || other == LockMode.X || (one == LockMode.U && other == LockMode.U);
    }
}
