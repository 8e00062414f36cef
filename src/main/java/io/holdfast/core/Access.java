package io.holdfast.core;

import java.util.List;

/**
 * The permissions of a principal: its role is the upper limit everywhere. If it has rules, one of them must allow the
 * request as well.
 *
 * @param rules the resources it has access to; an empty list does not restrict it
 */
public record Access(AccessRole role, List<AccessRule> rules) {

    public static final int RULES_MAX = 64;

    /** Full access to all resources. */
    public static final Access ALL = new Access(AccessRole.ADMIN, List.of());

    /** Access to metrics alone. It is presented as a role, and stored as a rule, which all versions can decode. */
    public static final Access METRICS =
            new Access(AccessRole.READER, List.of(new AccessRule("metrics", "", AccessRole.READER)));

    public static final String METRICS_ROLE = "metrics";

    private static final List<String> ROLES = List.of("reader", "writer", "operator", "admin", METRICS_ROLE);
    private static final List<String> KINDS = List.of(
            "lock",
            "semaphore",
            "election",
            "group",
            "queue",
            "topic",
            "subscription",
            "cache",
            "session",
            "event",
            "metrics",
            "cluster",
            "key",
            AccessRule.ANY);

    public Access {
        rules = List.copyOf(rules);
        if (rules.size() > RULES_MAX) {
            throw new IllegalArgumentException("a principal can have at most " + RULES_MAX + " rules");
        }
    }

    /** Parses the form that {@link #roleName} and {@link #ruleTexts} return. */
    public static Access parse(String role, List<String> rules) {
        if (!ROLES.contains(role)) {
            throw new IllegalArgumentException(
                    "a role must be one of " + String.join(", ", ROLES) + ", not \"" + role + "\"");
        }
        if (role.equals(METRICS_ROLE)) {
            if (!rules.isEmpty()) {
                throw new IllegalArgumentException("the role metrics cannot have rules; omit them");
            }
            return METRICS;
        }
        var highest = AccessRole.parse(role);
        return new Access(
                highest,
                rules.stream()
                        .map(text -> known(AccessRule.parse(text, highest)))
                        .toList());
    }

    /** Rejects unknown resource kinds, because such a rule would grant nothing. */
    private static AccessRule known(AccessRule rule) {
        if (!KINDS.contains(rule.primitive())) {
            throw new IllegalArgumentException(
                    "unknown resource kind \"" + rule.primitive() + "\"; a rule must name one of "
                            + String.join(", ", KINDS) + NearestName.suggestion(rule.primitive(), KINDS));
        }
        return rule;
    }

    public String roleName() {
        return equals(METRICS) ? METRICS_ROLE : role.word();
    }

    public List<String> ruleTexts() {
        return equals(METRICS)
                ? List.of()
                : rules.stream().map(AccessRule::toString).toList();
    }

    /** Whether this access applies to all resources, that is, has no rules. */
    public boolean isEverywhere() {
        return rules.isEmpty();
    }

    /** Whether the principal has this role for at least some resources. */
    public boolean allows(AccessRole needed) {
        return role.includes(needed)
                && (rules.isEmpty()
                        || rules.stream().anyMatch(rule -> rule.role().includes(needed)));
    }

    /**
     * Whether the principal has this role for the resource of this name. Given a prefix, whether it has the role for
     * all resources whose names begin with it.
     *
     * @param kind the type of the resource, as in {@link AccessRule#primitive}
     */
    public boolean allows(AccessRole needed, String kind, String name) {
        if (!role.includes(needed)) {
            return false;
        }
        if (rules.isEmpty()) {
            return true;
        }
        for (var rule : rules) {
            if (rule.allows(needed, kind, name)) {
                return true;
            }
        }
        return false;
    }
}
