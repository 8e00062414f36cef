package io.holdfast.cache.model;

import java.util.ArrayList;
import java.util.Locale;

/**
 * Limits how often each kind of event may occur in a run; the default is never. In addition, one election may occur
 * unless {@link #calm()} disables it.
 */
final class ModelBounds {

    /** A kind of event that may occur a limited number of times. */
    enum Budget {
        /** Reads that a node sends to the home. */
        GETS,
        PUTS,
        /** Reads that join a read in flight. */
        JOINS,
        /** Copies that a node evicts for lack of space. */
        EVICTIONS,
        /** Requests that a client abandons. */
        GIVE_UPS,
        /** Messages that are duplicated. */
        DUPLICATES,
        /** Leases that expire before they are renewed. */
        LAPSES,
        /** Copies that the home invalidates to shrink its directory. */
        RECALLS,
        /** Switches between granting copies and not granting any, which cover every policy for suspending grants. */
        SHARING_SWITCHES,
        /** Tag purges. The initial value has the tag, and any write may set it. */
        PURGES,
        /**
         * Members that learn of an election late. If this budget is nonzero, a three-node model represents part of a
         * five-member group.
         */
        LAGGARDS,
        /** Disks that are lost after an election. */
        DISKS,
        /** Clock ticks. If this budget is nonzero, every value expires after two ticks. */
        TICKS,
        /** Fill leases. If this budget is nonzero, the entry is initially missing. */
        TOKENS,
        /** Refresh requests for invalidated copies. */
        REFRESHES,
        /** Writes that delete the entry. */
        DELETES,
        /** Write-back attempts. If this budget is zero, the cache has no backing store. */
        WRITE_BACKS
    }

    private final int nodes;
    private final boolean elections;
    private final int[] most;

    private ModelBounds(int nodes, boolean elections, int[] most) {
        this.nodes = nodes;
        this.elections = elections;
        this.most = most;
    }

    static ModelBounds nodes(int nodes) {
        return new ModelBounds(nodes, true, new int[Budget.values().length]);
    }

    ModelBounds with(Budget budget, int times) {
        var more = most.clone();
        more[budget.ordinal()] = times;
        return new ModelBounds(nodes, elections, more);
    }

    /** Returns these bounds with elections disabled. */
    ModelBounds calm() {
        return new ModelBounds(nodes, false, most);
    }

    int nodes() {
        return nodes;
    }

    boolean elections() {
        return elections;
    }

    int most(Budget budget) {
        return most[budget.ordinal()];
    }

    /** Whether this kind of event can happen in the run at all. */
    boolean has(Budget budget) {
        return most(budget) > 0;
    }

    @Override
    public String toString() {
        var named = new ArrayList<String>();
        for (var budget : Budget.values()) {
            if (most(budget) > 0) {
                named.add(budget.toString().toLowerCase(Locale.ROOT) + "=" + most(budget));
            }
        }
        return nodes + " nodes" + (elections ? "" : ", one leader") + " " + String.join(" ", named);
    }
}
