package io.holdfast.web.server;

import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.web.Api;
import io.holdfast.web.routing.Mutation;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.HandlerMapping;

/**
 * Refuses requests while the cluster may have a member below the latest release, so that no controller has to choose among
 * older rules. Also delays changes until a starting node knows whether the rules of a higher level apply.
 */
final class FeatureLevelCheck implements HandlerInterceptor {

    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** What an operator needs to find and remove a missing member. */
    private static final Pattern ALWAYS_SERVED = Pattern.compile(Api.V1 + "/(me|cluster(/.*)?)");

    private final FeatureLevel featureLevel;
    private final BooleanSupplier hasLeader;

    FeatureLevelCheck(FeatureLevel featureLevel, BooleanSupplier hasLeader) {
        this.featureLevel = featureLevel;
        this.hasLeader = hasLeader;
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler)
            throws InterruptedException {
        if (!(handler instanceof HandlerMethod operation)) {
            return true;
        }
        boolean isGated = featureLevel.isBelowRelease() && needsRelease(request);
        if (featureLevel.isPending() && (isGated || isChange(operation))) {
            awaitLevel();
        }
        if (isGated && featureLevel.isBelowRelease()) {
            throw new FeatureMissingException(
                    ("the cluster has data of an older version, and waits for %s to run this one;"
                                    + " start each of them with this version, or remove it from the cluster")
                            .formatted(String.join(", ", featureLevel.unconfirmedNodes())));
        }
        return true;
    }

    private static boolean needsRelease(HttpServletRequest request) {
        var route = String.valueOf(request.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE));
        return route.startsWith(Api.V1 + "/") && !ALWAYS_SERVED.matcher(route).matches();
    }

    private static boolean isChange(HandlerMethod operation) {
        return Arrays.stream(operation.getMethod().getParameterTypes()).anyMatch(Mutation.class::isAssignableFrom);
    }

    private void awaitLevel() throws InterruptedException {
        long deadline = System.nanoTime() + WAIT.toNanos();
        while (featureLevel.isPending()) {
            if (!hasLeader.getAsBoolean() || System.nanoTime() - deadline >= 0) {
                throw new NoLeaderException(
                        "this node has not confirmed the cluster's feature level since it started; use another node");
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }
}
