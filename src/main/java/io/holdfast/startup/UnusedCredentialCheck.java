package io.holdfast.startup;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Finds an admin key or an issuer of tokens on a node that would admit everybody, because authentication is not set. */
final class UnusedCredentialCheck {

    private static final String AUTHENTICATION = "holdfast.security.authentication";

    private UnusedCredentialCheck() {}

    static List<String> errors(Environment environment) {
        var settings = Binder.get(environment);
        if (hasText(settings, AUTHENTICATION)) {
            return List.of();
        }
        var keys = Stream.of("holdfast.security.admin-key", "holdfast.security.admin-key-file")
                .filter(name -> hasText(settings, name));
        var issuers = Stream.of("holdfast.security.issuers", "spring.security.oauth2.resourceserver.jwt")
                .filter(name -> hasEntries(settings, name));
        return Stream.concat(keys, issuers)
                .map(name -> name + " is set, but protects nothing without " + AUTHENTICATION
                        + "=required; set that, or set it to off to admit everybody")
                .toList();
    }

    private static boolean hasText(Binder settings, String name) {
        return !settings.bind(name, String.class).orElseGet(() -> "").isBlank();
    }

    private static boolean hasEntries(Binder settings, String name) {
        return !settings.bind(name, Bindable.mapOf(String.class, Object.class))
                .orElseGet(Map::of)
                .isEmpty();
    }
}
