package io.holdfast.security;

import jakarta.validation.constraints.Pattern;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.validation.annotation.Validated;

/**
 * The exceptions to the protection against web pages of other sites.
 *
 * @param allowedHosts public host names under which a node without authentication is reached; *.example.org matches subdomains
 * @param allowedOrigins origins whose web pages may call the API (CORS)
 */
@Validated
@ConfigurationProperties("holdfast.security")
record BrowserProperties(
        @DefaultValue List<@Pattern(regexp = HOST, message = HOST_FORM) String> allowedHosts,
        @DefaultValue List<@Pattern(regexp = ORIGIN, message = ORIGIN_FORM) String> allowedOrigins) {

    static final String HOSTS = "holdfast.security.allowed-hosts";
    static final String ORIGINS = "holdfast.security.allowed-origins";

    private static final String NAME = "[A-Za-z0-9-]+(\\.[A-Za-z0-9-]+)*";
    private static final String HOST = "(\\*\\.)?" + NAME;
    private static final String HOST_FORM =
            "must be a host name without scheme or port, such as holdfast.example.org or *.example.org";
    private static final String ORIGIN = "https?://(" + NAME + "|\\[[\\p{XDigit}:]+])(:(?!80$|443$)\\d+)?";
    private static final String ORIGIN_FORM =
            "must be an origin as a browser sends it, such as https://app.example.org or http://localhost:3000";
}
