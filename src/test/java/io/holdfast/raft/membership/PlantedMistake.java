package io.holdfast.raft.membership;

/** Disables one safeguard in the simulation, by hiding the fact that it depends on. */
enum PlantedMistake {
    NONE(""),
    SILENCE_IS_IGNORED("removal without a majority"),
    NEW_LEADER_ASSUMES_CONTACT("removal without a majority"),
    NO_RECHECK_AFTER_WAITING("removal without a majority"),
    LINKS_ARE_NOT_CONFIRMED("removal without a connected majority"),
    REGISTRY_READ_IS_STALE("removal of a member that should stay"),
    LAG_IS_IGNORED("migration before the assigned replicas are intact"),
    TRUST_IS_IGNORED("distrusted or unreachable successor"),
    REPLACEMENT_DOES_NOT_WAIT("premature replacement"),
    LEAVING_LEADER_STAYS("no convergence");

    final String violation;

    PlantedMistake(String violation) {
        this.violation = violation;
    }

    /** Includes the mistakes that the confirmation would mask. */
    boolean skipsLinkConfirmation() {
        return this == LINKS_ARE_NOT_CONFIRMED || this == SILENCE_IS_IGNORED || this == NEW_LEADER_ASSUMES_CONTACT;
    }
}
