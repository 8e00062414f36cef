package io.holdfast.core;

/**
 * An authorization rule: the highest role that a principal has for resources of one type whose names begin with a
 * prefix.
 *
 * @param primitive the type of resource, such as {@code lock}; {@code *} is any
 * @param prefix the prefix of the names; empty matches any name
 */
public record AccessRule(String primitive, String prefix, AccessRole role) implements FeatureBound {

    public static final String ANY = "*";
    public static final int PRIMITIVE_LENGTH_MAX = 32;

    public AccessRule {
        if (!primitive.equals(ANY) && !isWord(primitive)) {
            throw new IllegalArgumentException(
                    "a rule must name a resource type, such as lock or queue, or * for any, not \"" + primitive + "\"");
        }
        if (!prefix.isEmpty()) {
            NameSyntax.check("the prefix of a rule", prefix);
        }
    }

    /**
     * Parses the form that {@link #toString} writes: {@code writer@lock:team-a.}, or without a role {@code
     * lock:team-a.}.
     *
     * @param otherwise the default role
     */
    public static AccessRule parse(String text, AccessRole otherwise) {
        int colon = text.indexOf(':');
        int at = text.lastIndexOf('@', colon);
        if (colon < 0) {
            throw new IllegalArgumentException(
                    "a rule must have the form KIND:PREFIX or ROLE@KIND:PREFIX, such as lock:team-a. or reader@*:, not \""
                            + text + "\"");
        }
        var role = at < 0 ? otherwise : AccessRole.parse(text.substring(0, at));
        return new AccessRule(text.substring(at + 1, colon), text.substring(colon + 1), role);
    }

    private static boolean isWord(String text) {
        return !text.isEmpty()
                && text.length() <= PRIMITIVE_LENGTH_MAX
                && text.chars().allMatch(c -> c >= 'a' && c <= 'z');
    }

    @Override
    public String toString() {
        return role.word() + '@' + primitive + ':' + prefix;
    }

    boolean allows(AccessRole needed, String kind, String name) {
        return role.includes(needed) && (primitive.equals(ANY) || primitive.equals(kind)) && name.startsWith(prefix);
    }

    @Override
    public int featureLevel() {
        return NameSyntax.featureLevel(prefix);
    }
}
