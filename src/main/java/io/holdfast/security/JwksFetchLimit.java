package io.holdfast.security;

import io.github.resilience4j.ratelimiter.RateLimiter;
import io.github.resilience4j.ratelimiter.RateLimiterConfig;
import java.io.IOException;
import java.time.Duration;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;

/**
 * Limits requests to the token issuer for its signing keys (JWKS). They have a short timeout, because a client's
 * request waits for them, and a rate limit, because anybody can send tokens with unknown key ids. One successful
 * request updates the keys for all.
 */
final class JwksFetchLimit implements ClientHttpRequestInterceptor {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The limit includes the few discovery requests that locate the JWKS endpoint. */
    private static final int REQUESTS_MAX = 20;

    private static final Duration PERIOD = Duration.ofSeconds(10);

    private final RateLimiter limiter = RateLimiter.of(
            "issuer",
            RateLimiterConfig.custom()
                    .limitForPeriod(REQUESTS_MAX)
                    .limitRefreshPeriod(PERIOD)
                    .timeoutDuration(Duration.ZERO)
                    .build());

    static RestClient client(SimpleClientHttpRequestFactory requests) {
        requests.setConnectTimeout(TIMEOUT);
        requests.setReadTimeout(TIMEOUT);
        return RestClient.builder()
                .requestFactory(requests)
                .requestInterceptor(new JwksFetchLimit())
                .build();
    }

    @Override
    public ClientHttpResponse intercept(HttpRequest request, byte[] body, ClientHttpRequestExecution execution)
            throws IOException {
        if (!limiter.acquirePermission()) {
            throw new IOException("the issuer has been queried " + REQUESTS_MAX + " times in " + PERIOD);
        }
        return execution.execute(request, body);
    }
}
