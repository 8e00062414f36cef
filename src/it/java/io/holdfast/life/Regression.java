package io.holdfast.life;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Sequences of actions that have exposed a fault. */
enum Regression {
    /** A sole founder with an empty disk must not form a second cluster. */
    SECOND_CLUSTER("found:1,idle,add:n2:auto,add:n3:auto,replace-disk:n1"),
    /** The last action outlasts the 5 s after which a replica that cannot be compared begins to serve. */
    DISPUTED_REPLICA("found:3,idle,kill:n2,alter-log:n3:1,await-refusal:n3,wait:6"),
    /** Only n2 has the last grant. It is killed, so it also forgets what n1 has acknowledged. */
    FORGOTTEN_GRANT("found:1,idle,add:n2:auto,add:n3:auto,kill:n1,copy-disk:n1,repair:n1,wait:8,"
            + "kill:n3,kill:n2,roll-back:n1,restart:n3,await-refusal:n1"),
    /** A dead edge node must not prevent the rebuild of a diverged replica. */
    BLOCKED_REBUILD("found:3,idle,add:n4:edge,kill:n4,alter-log:n3:0,repair:n3"),
    /** The outage outlasts the keys' refresh interval and the 10 s after which a fetch fails. */
    ISSUER_OUTAGE("set:security.signing-keys.refresh-interval:1s,found:1,idle,stop-issuer,wait:12"),
    /** The mirror must resume although its circuit breaker opened while the clock was ahead. */
    OPEN_BREAKER("found:3,idle,stop-redis,skew-clock:n1,heal");

    final String actions;

    Regression(String actions) {
        this.actions = actions;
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
