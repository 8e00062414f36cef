package io.holdfast.security;

import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import io.holdfast.core.AccessRule;
import io.holdfast.web.RequestInput;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads permissions that a token states itself: the highest listed role, and rules in the same format as for API keys. */
final class RoleClaims {

    private RoleClaims() {}

    /** @throws IllegalArgumentException if there is no known role, or a rule is invalid */
    static Access access(Map<String, Object> claims) {
        var roles = words(claims.get("roles"));
        var highest = Stream.of(AccessRole.values())
                .filter(role -> roles.contains(role.word()))
                .max(Comparator.naturalOrder());
        if (highest.isEmpty() && roles.contains(Access.METRICS_ROLE)) {
            return Access.METRICS;
        }
        var role = highest.orElseThrow(() ->
                new IllegalArgumentException("its claim roles has none of reader, writer, operator, admin, metrics"));
        return new Access(
                role,
                words(claims.get("holdfast_rules")).stream()
                        .map(word -> AccessRule.parse(RequestInput.normal(word), role))
                        .toList());
    }

    private static List<String> words(@Nullable Object claim) {
        return switch (claim) {
            case String text -> List.of(text.split(" "));
            case Collection<?> several -> several.stream().map(String::valueOf).toList();
            case null, default -> List.of();
        };
    }
}
