package io.holdfast.security;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Finds issuer settings that are valid, but leave the node less protected than they suggest. */
final class IssuerWarnings {

    private static final String SPRING = "spring.security.oauth2.resourceserver.jwt";

    private IssuerWarnings() {}

    /** @param hasUnnamed whether Spring's properties describe an issuer */
    static List<String> of(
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
        var warnings = new ArrayList<String>();
        audiences.forEach((prefix, accepted) -> {
            if (!authenticationRequired) {
                warnings.add(
                        prefix
                                + " has no effect, because authentication is off; set holdfast.security.authentication=required");
            } else if (accepted.isEmpty()) {
                warnings.add("tokens that were issued for other services are accepted; set " + prefix + ".audiences");
            }
        });
        return warnings;
    }
}
