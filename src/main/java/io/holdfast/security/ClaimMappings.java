package io.holdfast.security;

import io.holdfast.core.Access;
import io.holdfast.core.AccessRule;
import io.holdfast.web.RequestInput;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives permissions from the claims of a token: the union of what the matching mappings grant. */
final class ClaimMappings {

    /** Only these claims are lists separated by spaces. Splitting others would let the user "x admin" match "admin". */
    private static final Set<String> SCOPES = Set.of("scope", "scp");

    private record Grant(String claim, String value, Access access) {

        boolean matches(String actual) {
            return value.endsWith("*")
                    ? actual.startsWith(value.substring(0, value.length() - 1))
                    : actual.equals(value);
        }
    }

    private final List<Grant> grants = new ArrayList<>();

    /** @throws IllegalArgumentException whose message begins with the invalid setting */
    ClaimMappings(List<IssuerProperties.Mapping> mappings) {
        if (mappings.isEmpty()) {
            throw new IllegalArgumentException("mappings is empty, so no token would have a role; add a mapping");
        }
        for (var mapping : mappings) {
            try {
                grants.add(grant(mapping));
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("mappings[" + grants.size() + "]: " + e.getMessage(), e);
            }
        }
    }

    private static Grant grant(IssuerProperties.Mapping mapping) {
        var value = mapping.value();
        var role = mapping.role();
        if (mapping.claim().isBlank() || value == null || value.isBlank() || role == null) {
            throw new IllegalArgumentException("claim, value and role must not be empty");
        }
        if (value.substring(0, value.length() - 1).contains("*")) {
            throw new IllegalArgumentException("* is allowed only at the end of a value");
        }
        var access = Access.parse(
                role, mapping.rules().stream().map(RequestInput::normal).toList());
        for (var rule : access.rules()) {
            if (!access.role().includes(rule.role())) {
                throw new IllegalArgumentException("the rule " + rule + " must not exceed the role " + role);
            }
        }
        return new Grant(mapping.claim(), value, access);
    }

    /** @throws IllegalArgumentException if no mapping matches, or the matching ones have too many rules */
    Access access(Map<String, Object> claims) {
        var granted = grants.stream()
                .filter(grant -> values(claims, grant.claim()).anyMatch(grant::matches))
                .map(Grant::access)
                .toList();
        var highest = granted.stream()
                .map(Access::role)
                .max(Comparator.naturalOrder())
                .orElseThrow(() -> new IllegalArgumentException(
                        "its claims match none of the issuer's mappings, so it has no role"));
        var unrestricted = new Access(highest, List.of());
        return granted.contains(unrestricted)
                ? unrestricted
                : new Access(
                        highest,
                        granted.stream()
                                .flatMap(ClaimMappings::asRules)
                                .distinct()
                                .toList());
    }

    private static Stream<AccessRule> asRules(Access access) {
        return access.isEverywhere()
                ? Stream.of(new AccessRule(AccessRule.ANY, "", access.role()))
                : access.rules().stream();
    }

    private static Stream<String> values(Map<String, Object> claims, String path) {
        return switch (claim(claims, path)) {
            case null -> Stream.empty();
            case Map<?, ?> _ -> Stream.empty();
            case Collection<?> several ->
                several.stream().filter(Objects::nonNull).map(Object::toString);
            case String text when SCOPES.contains(path) -> Stream.of(text.split(" "));
            case Object one -> Stream.of(one.toString());
        };
    }

    /** The claim at a path of names separated by dots. The names may contain dots too, as {@code kubernetes.io} does. */
    static @Nullable Object claim(Map<?, ?> claims, String path) {
        Object found = claims.get(path);
        for (int dot = path.indexOf('.'); found == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
                found = claim(nested, path.substring(dot + 1));
            }
        }
        return found;
    }
}
