package io.holdfast.client;

import java.util.Map;
import java.util.Set;

/** Permits of a semaphore that were acquired together. Closing this object releases them. */
public final class Permits extends Grant {

    private final String semaphore;
    private final long token;
    private final int count;

    Permits(ClientContext context, Acquisition.Granted granted, String semaphore) {
        super(context, granted);
        this.semaphore = semaphore;
        token = granted.response().token("token");
        count = (int) granted.response().number("permits", 1);
    }

    /** Returns the number of permits. */
    public int count() {
        return count;
    }

    /** Returns the fencing token, which is greater than that of every earlier grant. */
    public long token() {
        return token;
    }

    @Override
    Set<String> names() {
        return Set.of(semaphore);
    }

    @Override
    boolean matches(JsonObject event) {
        return event.text("name").equals(semaphore) && event.text("token").equals(Long.toUnsignedString(token));
    }

    @Override
    String collection() {
        return "semaphores";
    }

    @Override
    Change newRelease() {
        return Change.of(
                context.cluster(),
                Request.post(
                        Request.path("semaphores", semaphore, "release"),
                        Map.of("session", session.id, "owner", owner.name(), "token", Long.toUnsignedString(token))));
    }
}
