package io.holdfast.security;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;

/**
 * The issuers whose tokens (JWT) are accepted.
 *
 * @param issuers the issuers by name; the name is part of their principals
 */
@ConfigurationProperties("holdfast.security")
record IssuerProperties(@DefaultValue Map<String, Issuer> issuers) {

    static final String PREFIX = "holdfast.security.issuers";

    /** The settings of an issuer without separators, because environment variables do not distinguish dots from dashes. */
    private static final Pattern SETTING = Pattern.compile(
            "uri|audiences\\d*|jwkseturi|sslbundle|tokenfile|principalclaim|mappings\\d+(claim|value|role|rules\\d*)");

    /**
     * One issuer.
     *
     * @param uri the claim {@code iss} of its tokens
     * @param audiences a token must name one of these
     * @param jwkSetUri the location of its signing keys; by default found by OpenID Connect discovery
     * @param sslBundle the SSL bundle with its CA; by default the JVM's CAs are trusted
     * @param tokenFile a file with the bearer token that requests for the keys require
     * @param principalClaim the claim that identifies the caller
     */
    record Issuer(
            @Nullable String uri,
            @DefaultValue List<String> audiences,
            @Nullable URI jwkSetUri,
            @Nullable String sslBundle,
            @Nullable Path tokenFile,
            @DefaultValue("sub") String principalClaim,
            @DefaultValue List<Mapping> mappings) {}

    /**
     * Grants a role and rules to the tokens that have a value in a claim.
     *
     * @param value the value; a final {@code *} matches any suffix
     */
    record Mapping(
            @DefaultValue("sub") String claim,
            @Nullable String value,
            @Nullable String role,
            @DefaultValue List<String> rules) {}

    /** Rejects the names that binding would ignore: a misspelled {@code rules} would grant access to all resources. */
    static void checkNames(Environment environment) {
        var prefix = ConfigurationPropertyName.of(PREFIX);
        for (var source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                names.stream()
                        .filter(prefix::isAncestorOf)
                        .forEach(name -> checkName(name, prefix.getNumberOfElements() + 1));
            }
        }
    }

    private static void checkName(ConfigurationPropertyName name, int firstElement) {
        var setting = IntStream.range(firstElement, name.getNumberOfElements())
                .mapToObj(index -> name.getElement(index, ConfigurationPropertyName.Form.UNIFORM))
                .collect(Collectors.joining());
        if (!SETTING.matcher(setting).matches()) {
            throw new UnsafeSettingException(
                    "there is no setting " + name + "; an issuer has uri, audiences, jwk-set-uri,"
                            + " ssl-bundle, token-file, principal-claim, and mappings with claim, value, role and rules");
        }
    }
}
