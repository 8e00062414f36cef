package io.holdfast.client;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** One term as the leader of an election. Closing it resigns. */
public final class Leadership extends Grant {

    private final String election;
    private final long term;

    Leadership(ClientContext context, Acquisition.Granted granted, String election) {
        super(context, granted);
        this.election = election;
        term = granted.response().token("term");
    }

    /** Returns the term, which is greater than every earlier one and can serve as a fencing token. */
    public long term() {
        return term;
    }

    /**
     * Changes the value that observers of the election see.
     *
     * @throws GrantLostException if the leadership has been lost
     */
    public void proclaim(String value) {
        requireHeld();
        var body = new LinkedHashMap<>(identity());
        body.put("value", value);
        try {
            context.cluster().send(Request.post(Request.path("elections", election, "proclaim"), body));
        } catch (HoldfastException e) {
            throw lossOr(e);
        }
    }

    private Map<String, String> identity() {
        return Map.of("session", session.id, "term", Long.toUnsignedString(term));
    }

    @Override
    Set<String> names() {
        return Set.of(election);
    }

    @Override
    boolean matches(JsonObject event) {
        return event.text("name").equals(election) && event.text("term").equals(Long.toUnsignedString(term));
    }

    @Override
    String collection() {
        return "elections";
    }

    @Override
    Change newRelease() {
        return Change.of(context.cluster(), Request.post(Request.path("elections", election, "resign"), identity()));
    }
}
