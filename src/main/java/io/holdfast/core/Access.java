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

    public Access {
        rules = List.copyOf(rules);
        if (rules.size() > RULES_MAX) {
            throw new IllegalArgumentException("a principal can have at most " + RULES_MAX + " rules");
        }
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
