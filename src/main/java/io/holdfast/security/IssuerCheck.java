package io.holdfast.security;

import java.util.List;
import java.util.TreeMap;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Finds issuer settings that leave the node less protected than they suggest. */
final class IssuerCheck {

    private static final String SPRING = "spring.security.oauth2.resourceserver.jwt";

    private IssuerCheck() {}

    /**
     * Returns a warning for each issuer that has no effect.
     *
     * @param hasUnnamed whether Spring's properties describe an issuer
     * @throws UnsafeSettingException if tokens for other services would be accepted
     */
    static List<String> check(
            Environment environment, IssuerProperties named, boolean hasUnnamed, boolean authenticationRequired) {
        var audiences = new TreeMap<String, List<String>>();
        named.issuers()
                .forEach((name, issuer) -> audiences.put(IssuerProperties.PREFIX + '.' + name, issuer.audiences()));
        if (hasUnnamed) {
            audiences.put(
                    SPRING,
                    Binder.get(environment)
                            .bind(SPRING + ".audiences", Bindable.listOf(String.class))
                            .orElseGet(List::of));
        }
        if (!authenticationRequired) {
            return audiences.keySet().stream()
                    .map(
                            prefix -> prefix
                                    + " has no effect, because authentication is off; set holdfast.security.authentication=required")
                    .toList();
        }
        audiences.forEach((prefix, accepted) -> {
            if (accepted.stream().noneMatch(StringUtils::hasText)) {
                throw new UnsafeSettingException(prefix + ".audiences is not set, so tokens for other services would be"
                        + " accepted; set it to the claim aud of the tokens for this cluster, such as holdfast");
            }
        });
        return List.of();
    }
}
