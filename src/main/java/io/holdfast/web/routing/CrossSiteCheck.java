package io.holdfast.web.routing;

import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.RequestInput;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/**
 * Protects against cross-site requests (CSRF): keeps web pages of other sites from using a node that the browser can reach,
 * such as one on the developer's own machine.
 *
 * <p>Browsers let a page send text and forms to any origin, but send JSON only after a CORS preflight, which this server does
 * not approve. So a body from another site is accepted only with a JSON content type. Other clients are not browsers and may
 * leave the content type out.
 */
final class CrossSiteCheck {

    private static final String FETCH_SITE = "Sec-Fetch-Site";

    private CrossSiteCheck() {}

    static void requireJson(HttpServletRequest request) {
        var type = request.getContentType();
        if (!isJson(type) && isFrom(request)) {
            throw new ProblemException(Problem.of(
                    ProblemType.UNSUPPORTED_MEDIA_TYPE,
                    "a cross-site request must send JSON with Content-Type: application/json, not "
                            + (type == null ? "without a type" : "as " + RequestInput.quoted(type))));
        }
    }

    static boolean isJson(@Nullable String type) {
        if (type == null) {
            return false;
        }
        int end = type.indexOf(';');
        var essence = (end < 0 ? type : type.substring(0, end)).strip().toLowerCase(Locale.ROOT);
        return essence.equals("application/json") || essence.endsWith("+json");
    }

    /**
     * Whether a page of another site sent the request: browsers say so in Sec-Fetch-Site; old ones, and those without TLS, only
     * in Origin.
     */
    private static boolean isFrom(HttpServletRequest request) {
        var site = request.getHeader(FETCH_SITE);
        if (site != null) {
            return !site.equals("same-origin") && !site.equals("none");
        }
        var origin = request.getHeader(HttpHeaders.ORIGIN);
        return origin != null && !isOf(origin, request.getHeader(HttpHeaders.HOST));
    }

    private static boolean isOf(String origin, @Nullable String host) {
        try {
            return host != null && host.equalsIgnoreCase(URI.create(origin).getAuthority());
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
