package io.holdfast.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** A named election, in which at most one candidate is the leader at a time. */
public final class Election {

    /**
     * The leader of an election.
     *
     * @param candidate the leader's name
     * @param value the value that the leader has published, such as its address
     * @param term the leader's term, which increases with each new leader
     */
    public record Leader(String candidate, String value, long term) {}

    private final ClientContext context;
    private final Locks locks;
    private final String name;

    Election(ClientContext context, Locks locks, String name) {
        this.context = context;
        this.locks = locks;
        this.name = name;
    }

    /** Returns the name of the election. */
    public String name() {
        return name;
    }

    /**
     * Campaigns in the background, and again after each term, until the returned candidacy or the client is closed.
     *
     * @param value the value to publish as the leader, such as an address; may be empty
     */
    public Candidacy participate(String value, LeadershipListener listener) {
        return new Candidacy(context.background(), this, value, Objects.requireNonNull(listener, "listener"));
    }

    /**
     * Campaigns for one term, waiting without a time limit until elected.
     *
     * @param value the value to publish as the leader, such as an address; may be empty
     */
    public Leadership campaign(String value) throws InterruptedException {
        return tryCampaign(value, Wait.FOREVER).orElseThrow();
    }

    /**
     * Campaigns for one term, waiting up to the given time.
     *
     * @return the leadership, or empty if another candidate is still the leader
     */
    public Optional<Leadership> tryCampaign(String value, Duration wait) throws InterruptedException {
        var endpoints = new Acquisition.Endpoints(
                Request.path("elections", name, "campaign"),
                Request.path("elections", name, "tickets"),
                "election-taken");
        var owner = locks.newOwner();
        var options = new LinkedHashMap<String, Object>();
        options.put("candidate", owner.name());
        options.put("value", value);
        return Optional.ofNullable(new Acquisition(context, endpoints, owner, Wait.of(wait))
                .acquire(options, granted -> new Leadership(context, granted, name)));
    }

    /** Returns the current leader, or empty if there is none. */
    public Optional<Leader> leader() {
        return leaderOf(context.cluster()
                .send(Request.get(Request.path("elections", name)))
                .json());
    }

    /** Calls the listener with the current leader, and again whenever the leader or its value changes. */
    public Watch watch(Consumer<Optional<Leader>> listener) {
        return Watch.start(context, "election " + name, Request.path("elections", name), Election::leaderOf, listener);
    }

    private static Optional<Leader> leaderOf(JsonObject election) {
        var leader = election.object("leader");
        return leader.members().isEmpty()
                ? Optional.empty()
                : Optional.of(new Leader(leader.text("candidate"), leader.text("value"), leader.token("term")));
    }
}
