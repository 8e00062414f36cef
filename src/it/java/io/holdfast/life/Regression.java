package io.holdfast.life;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Sequences of actions that fail on release 0.1.0-M3, each with a pattern for the failure's message. */
enum Regression {
    SECOND_CLUSTER("found:1,idle,add:n2:auto,add:n3:auto,replace-disk:n1", "n1 contradicts the acknowledged /locks"),
    DISPUTED_REPLICA("found:3,idle,kill:n2,alter-log:n3:1,wait:60", "n3 contradicts the acknowledged.*-9000"),
    FORGOTTEN_GRANT(
            "set:verify.await-all-nodes:true,found:1,idle,add:n2:auto,add:n3:auto,kill:n3,copy-disk:n1,wait:6,pause:n2,roll-back:n1,restart:n3,wait:90",
            "contradicts the acknowledged /locks|mutual exclusion"),
    BLOCKED_REBUILD("found:3,idle,add:n4:edge,kill:n4,alter-log:n3:0,repair:n3", "on n3 is DIVERGED"),
    ISSUER_OUTAGE("found:1,idle,stop-issuer,wait:300", "for service.*lock with a token"),
    OPEN_BREAKER("found:3,idle,stop-redis,skew-clock:n1,heal", "the mirror to be keeping");

    final String actions;
    final String symptom;

    Regression(String actions, String symptom) {
        this.actions = actions;
        this.symptom = symptom;
    }

    /** Parses {@code all}, or names that are separated by commas. */
    static List<Regression> named(String names) {
        var all = List.of(values());
        return names.equals("all")
                ? all
                : Stream.of(names.split(","))
                        .map(name -> all.stream()
                                .filter(one -> one.toString().equals(name))
                                .findFirst()
                                .orElseThrow(() -> new IllegalArgumentException("'" + name + "' is not one of " + all)))
                        .toList();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
