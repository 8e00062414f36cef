package io.holdfast.cache.protocol;

import io.holdfast.cache.model.Rule;
import io.holdfast.cluster.TermConfirmation;
import io.holdfast.testing.SeededRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The Raft group that elects the homes. It consists of the nodes and, in some runs, two more members that only vote.
 * Each member has a term and an identity. A node that loses its disk forgets its term, gets a new identity, and is not
 * a member until the group adds it again.
 */
final class SimulatedGroup {

    private final SeededRandom random;
    private final Rules rules;
    private final int nodes;
    private final String[] names;
    private final long[] terms;
    /** The last term confirmation that each member sent. */
    private final @Nullable TermConfirmation[] said;

    /** The time until which each member is isolated from the current leader. */
    private final long[] isolatedUntil;

    private List<String> members;
    private int disks;

    /** @param size number of members; the first ones are the nodes */
    SimulatedGroup(int nodes, int size, SeededRandom random, Rules rules) {
        this.random = random;
        this.rules = rules;
        this.nodes = nodes;
        this.names = new String[size];
        this.terms = new long[size];
        this.isolatedUntil = new long[size];
        this.said = new @Nullable TermConfirmation[size];
        for (int i = 0; i < size; i++) {
            names[i] = "n" + i;
        }
        this.members = List.of(names);
    }

    /** Returns the member identities known to the current leader. */
    List<String> members() {
        return members;
    }

    String name(int member) {
        return names[member];
    }

    TermConfirmation testify(int member) {
        var before = said[member];
        var now = new TermConfirmation(names[member], terms[member]);
        said[member] = now;
        return before == null || rules.keep(Rule.TERM_REPORT_FOLLOWS_THE_READ) ? now : before;
    }

    /** Elects another leader: a majority votes, and the others may learn of it much later. */
    int elect(long term, long now) {
        var present = new ArrayList<Integer>();
        for (int i = 0; i < names.length; i++) {
            if (members.contains(names[i])) {
                present.add(i);
            }
        }
        int elected = random.pick(present.stream().filter(i -> i < nodes).toList());
        terms[elected] = term;
        present.remove((Object) elected);
        for (int votes = 1; votes <= members.size() / 2; votes++) {
            terms[present.remove(random.below(present.size()))] = term;
        }
        present.forEach(i -> isolatedUntil[i] = now + random.pick(List.of(0, 100, 700)));
        return elected;
    }

    /**
     * Delivers a heartbeat from the leader of this term, which may have been deposed, to a random subset of members.
     */
    void hear(long term, boolean leads, long now) {
        for (int i = 0; i < terms.length; i++) {
            boolean isCutOff = leads && isolatedUntil[i] > now;
            if (random.percent(30) && !isCutOff) {
                terms[i] = Math.max(terms[i], term);
            }
        }
    }

    boolean isWhole() {
        return members.containsAll(Arrays.asList(names));
    }

    /**
     * Replaces the old identity of a node that lost its disk with the new one. Returns false if the node is still
     * isolated and so cannot catch up.
     */
    boolean admit(long now) {
        for (int i = 0; i < names.length; i++) {
            if (!members.contains(names[i]) && isolatedUntil[i] > now) {
                return false;
            }
        }
        members = List.of(names);
        return true;
    }

    void loseDisk(int member, long now) {
        names[member] = "n" + member + "." + ++disks;
        forgetTerm(member, now);
    }

    void restart(int member, long now) {
        if (!rules.keep(Rule.TERMS_ARE_KEPT)) {
            forgetTerm(member, now);
        }
    }

    private void forgetTerm(int member, long now) {
        terms[member] = 0;
        isolatedUntil[member] = now + random.pick(List.of(0, 100, 500));
    }

    /** Whether the home knows of no later term than its own. */
    boolean isInItsTerm(SimulatedHome home, int member) {
        return terms[member] == home.term() || !rules.keep(Rule.HOME_IS_IN_ITS_TERM);
    }

    /** Whether the requesting node's term confirmation and the home's own vote form a majority. */
    boolean isConfirmedBy(SimulatedHome home, TermConfirmation asker) {
        var votes = new HashSet<>(List.of(home.name()));
        if (asker.term() == home.term() || !rules.keep(Rule.TERM_REPORT_NAMES_TERM)) {
            votes.add(asker.peer());
        }
        return isMajority(home, votes)
                || (!rules.keep(Rule.TERM_REPORT_IS_ONE_VOTE)
                        && votes.size() > 1
                        && home.members().containsAll(votes));
    }

    /** Whether a majority is still in the home's term, including members that learn of that term now. */
    boolean isConfirmedByOthers(SimulatedHome home, long now) {
        var votes = new HashSet<String>();
        for (int i = 0; i < terms.length; i++) {
            boolean isCutOff = home.leads() && isolatedUntil[i] > now;
            if (terms[i] == home.term() || (terms[i] < home.term() && !isCutOff)) {
                terms[i] = home.term();
                votes.add(names[i]);
            }
        }
        votes.add(home.name());
        return isMajority(home, votes);
    }

    private boolean isMajority(SimulatedHome home, Set<String> votes) {
        var voters = counted(votes);
        return counted(home.members()).stream().filter(voters::contains).count()
                > home.members().size() / 2;
    }

    private List<String> counted(Collection<String> voters) {
        return voters.stream()
                .map(voter -> rules.keep(Rule.TERM_REPORT_NAMES_MEMBER) ? voter : voter.substring(0, 2))
                .toList();
    }
}
