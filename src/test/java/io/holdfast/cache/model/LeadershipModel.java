package io.holdfast.cache.model;

import static io.holdfast.cache.model.State.ANEW;
import static io.holdfast.cache.model.State.HOME_VOTED;
import static io.holdfast.cache.model.State.MEMBER_TERM;
import static io.holdfast.cache.model.State.TERM;

import io.holdfast.cache.model.ModelBounds.Budget;

/**
 * Models how a home confirms its leadership: from the term that the requesting node reports, or by polling the other
 * members.
 *
 * <p>The first home runs on a separate member, not on one of the modelled nodes. With two nodes, the group has three
 * members, so the home and one node form a majority. With three nodes they do not: the group has four members, plus a
 * fifth that only votes if the bounds let members learn of an election late.
 */
final class LeadershipModel {

    private static final int NOBODY = -1;

    private final ModelBounds bounds;
    private final Rules rules;

    LeadershipModel(ModelBounds bounds, Rules rules) {
        this.bounds = bounds;
        this.rules = rules;
    }

    long withTermReport(State state, int n, long get) {
        int term = rules.keep(Rule.TERM_REPORT_FOLLOWS_THE_READ) ? state.node(n, MEMBER_TERM) : 1;
        return Message.withTermReport(get, term, state.node(n, ANEW) != 0);
    }

    /**
     * Whether the home's leadership is confirmed for this read. Polling the other members needs no separate step: the
     * poll succeeds exactly if the home is the leader when it starts.
     */
    boolean isConfirmed(State state, long get, int term) {
        return term == state.get(TERM) || !rules.keep(Rule.READ_BARRIER) || isConfirmedBy(state, get, term);
    }

    /**
     * Whether the term reported with the read and the home's own vote form a majority, which proves that no later home
     * had been elected.
     */
    private boolean isConfirmedBy(State state, long get, int term) {
        boolean isInTerm = Message.term(get) == term || !rules.keep(Rule.TERM_REPORT_NAMES_TERM);
        boolean isMember = !Message.isAnew(get) || !rules.keep(Rule.TERM_REPORT_NAMES_MEMBER);
        boolean isMajority = state.nodes() == 2 || !rules.keep(Rule.TERM_REPORT_IS_ONE_VOTE);
        boolean homeVotes = state.get(HOME_VOTED) == 0 || !rules.keep(Rule.HOME_IS_IN_ITS_TERM);
        return isInTerm && isMember && isMajority && homeVotes;
    }

    /** Visits the possible sets of voters: all nodes, or all but one, which learns of the election later. */
    void elect(State next, Elections elections) {
        boolean mayLag = next.used(Budget.LAGGARDS) < bounds.most(Budget.LAGGARDS);
        for (int laggard = NOBODY; laggard < (mayLag ? next.nodes() : 0); laggard++) {
            var after = next.copy();
            for (int n = 0; n < next.nodes(); n++) {
                after.node(n, MEMBER_TERM, n == laggard ? 1 : 2);
            }
            if (laggard != NOBODY) {
                after.use(Budget.LAGGARDS);
                // Two of three members have to vote.
                after.set(HOME_VOTED, next.nodes() == 2 ? 1 : 0);
            }
            elections.take(after);
        }
    }

    /** Receives the possible outcomes of an election. */
    interface Elections {
        void take(State after);
    }

    void spontaneous(State state, Steps steps) {
        for (int n = 0; n < state.nodes() && state.get(TERM) == 2; n++) {
            if (state.node(n, MEMBER_TERM) == 1) {
                moves(state, n, 2, false, "hears of the election", steps);
            } else if (!rules.keep(Rule.TERMS_ARE_KEPT)) {
                moves(state, n, 1, false, "starts anew without its term, and hears of the first home", steps);
            }
            if (state.node(n, ANEW) == 0 && state.used(Budget.DISKS) < bounds.most(Budget.DISKS)) {
                moves(state, n, 1, true, "loses its disk, and hears of the first home", steps);
            }
        }
    }

    private static void moves(State state, int n, int term, boolean anew, String what, Steps steps) {
        var next = state.copy();
        next.node(n, MEMBER_TERM, term);
        if (anew) {
            next.use(Budget.DISKS);
            next.node(n, ANEW, 1);
        }
        steps.take(next, what, n, 0);
    }
}
