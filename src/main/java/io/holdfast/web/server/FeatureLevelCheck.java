package io.holdfast.web.server;

import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.web.routing.Mutation;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.HandlerInterceptor;

/** Delays changes until a starting node knows the feature level. They would otherwise follow the oldest rules. */
final class FeatureLevelCheck implements HandlerInterceptor {

    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final FeatureLevel featureLevel;
    private final BooleanSupplier hasLeader;

    FeatureLevelCheck(FeatureLevel featureLevel, BooleanSupplier hasLeader) {
        this.featureLevel = featureLevel;
        this.hasLeader = hasLeader;
    }

    @Override
    public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler)
            throws InterruptedException {
        if (featureLevel.isPending() && handler instanceof HandlerMethod operation && isChange(operation)) {
            awaitLevel();
        }
        return true;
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
