package io.holdfast.life;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Sequences of actions that fail on release 0.1.0-M3, each with a pattern for the failure's message. */
enum Regression {
    SECOND_CLUSTER("found:1,idle,add:n2:auto,add:n3:auto,replace-disk:n1", "n1 contradicts the acknowledged /locks"),
    /** The last action outlasts the 5 s after which a replica that cannot be compared begins to serve. */
    DISPUTED_REPLICA(
            "found:3,idle,kill:n2,alter-log:n3:1,await-refusal:n3,wait:6", "n3 contradicts the acknowledged.*-9000"),
    /** Only n2 has the last grant. It is killed, so it also forgets what n1 has acknowledged. */
    FORGOTTEN_GRANT(
            "set:verify.await-all-nodes:true,found:1,idle,add:n2:auto,add:n3:auto,kill:n1,copy-disk:n1,repair:n1,"
                    + "kill:n3,kill:n2,roll-back:n1,restart:n3,await-refusal:n1,await-refusal:n3",
            "contradicts the acknowledged /locks|mutual exclusion"),
    BLOCKED_REBUILD("found:3,idle,add:n4:edge,kill:n4,alter-log:n3:0,repair:n3", "on n3 is DIVERGED"),
    /** The outage outlasts the keys' refresh interval and the 10 s after which a fetch fails. */
    ISSUER_OUTAGE(
            "set:security.signing-keys.refresh-interval:1s,found:1,idle,stop-issuer,wait:12",
            "for service.*lock with a token"),
    OPEN_BREAKER("found:3,idle,stop-redis,skew-clock:n1,heal", "the mirror to be keeping");

    final String actions;
    final String symptom;

    Regression(String actions, String symptom) {
        this.actions = actions;
        this.symptom = symptom;
    }

    /** The actions for 0.1.0-M3, whose signing keys have a fixed lifetime of five minutes. */
    String controlActions() {
        return this == ISSUER_OUTAGE ? "found:1,idle,stop-issuer,wait:300" : actions;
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
