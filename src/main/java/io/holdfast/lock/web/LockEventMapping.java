package io.holdfast.lock.web;

import io.holdfast.core.Event;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.lock.LockEvent;
import io.holdfast.lock.LockEvent.Acquired;
import io.holdfast.lock.LockEvent.Converted;
import io.holdfast.lock.LockEvent.DeadlockBroken;
import io.holdfast.lock.LockEvent.GrantedToWaiter;
import io.holdfast.lock.LockEvent.Lost;
import io.holdfast.lock.LockEvent.Released;
import io.holdfast.lock.LockEvent.RevokeRequested;
import io.holdfast.lock.LockEvent.VictimSessionEnded;
import io.holdfast.lock.LockEvent.WaitEnded;
import io.holdfast.lock.LockName;
import io.holdfast.web.RequestInput;
import io.holdfast.web.event.ApiEvent;
import io.holdfast.web.event.EventMapping;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Maps lock events to the events of the API. */
@Component
final class LockEventMapping implements EventMapping {

    @Override
    public @Nullable ApiEvent of(Event event) {
        return event instanceof LockEvent happened ? toApiEvent(happened) : null;
    }

    @Override
    public List<String> types() {
        return List.of(
                "lock.granted",
                "lock.converted",
                "lock.released",
                "lock.lost",
                "lock.wait-ended",
                "lock.revoke-requested",
                "deadlock",
                "session.given-up");
    }

    private static ApiEvent toApiEvent(LockEvent event) {
        return switch (event) {
            case Acquired(var lock, var owner, var mode, var token) ->
                of("lock.granted", lock, owner, token).with("mode", mode);
            case GrantedToWaiter(var ticket, var lock, var owner, var token) ->
                of("lock.granted", lock, owner, token).with("ticket", ticket.toString());
            case Converted(var lock, var owner, var mode, var token) ->
                of("lock.converted", lock, owner, token).with("mode", mode);
            case Released(var lock, var owner, var token) -> of("lock.released", lock, owner, token);
            case Lost(var lock, var owner, var token, var cause) ->
                of("lock.lost", lock, owner, token).with("cause", RequestInput.word(cause));
            case WaitEnded(var ticket, var lock, var owner, var state) ->
                of("lock.wait-ended", lock, owner, null)
                        .with("ticket", ticket.toString())
                        .with("state", RequestInput.word(state));
            case RevokeRequested(var lock, var owner, var token, var revocation) ->
                of("lock.revoke-requested", lock, owner, token)
                        .with("reason", revocation.reason())
                        .with("force", revocation.force());
            case DeadlockBroken(var lock, var owner, long deadlock) ->
                of("deadlock", lock, owner, null).with("deadlock", deadlock);
            case VictimSessionEnded(var owner) ->
                ApiEvent.of("session.given-up", owner.session().toString()).with("owner", owner.name());
        };
    }

    private static ApiEvent of(String type, LockName lock, Owner owner, @Nullable FencingToken token) {
        return ApiEvent.of(type, lock.value())
                .with("owner", owner.name())
                .with("session", owner.session().toString())
                .with("token", token == null ? null : token.toString());
    }
}
