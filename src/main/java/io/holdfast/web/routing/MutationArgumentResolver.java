package io.holdfast.web.routing;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.web.BufferedRequest;
import io.holdfast.web.RandomIds;
import io.holdfast.web.json.JsonInput;
import jakarta.servlet.http.HttpServletResponse;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.web.bind.support.WebDataBinderFactory;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.method.support.ModelAndViewContainer;

/** Passes controllers a {@link Mutation} for the request that the {@link RoutingFilter} has buffered. */
public final class MutationArgumentResolver implements HandlerMethodArgumentResolver {

    private final CoordinationGroup coordinationGroup;
    private final CoordinationMutation.Dependencies dependencies;
    private final RandomIds randomIds;
    private final GuardChecks guardChecks;
    private final FeatureLevel featureLevel;
    private final InstantSource clock;
    private final JsonInput json;

    public MutationArgumentResolver(
            CoordinationGroup coordinationGroup,
            CoordinationMutation.Dependencies dependencies,
            RandomIds randomIds,
            List<CurrentTokenCheck> tokens,
            JsonInput json,
            FeatureLevel featureLevel,
            InstantSource clock) {
        this.coordinationGroup = coordinationGroup;
        this.dependencies = dependencies;
        this.json = json;
        this.randomIds = randomIds;
        this.guardChecks = new GuardChecks(tokens);
        this.featureLevel = featureLevel;
        this.clock = clock;
    }

    @Override
    public boolean supportsParameter(MethodParameter parameter) {
        return parameter.getParameterType().getSuperclass() == Mutation.class;
    }

    @Override
    public Object resolveArgument(
            MethodParameter parameter,
            @Nullable ModelAndViewContainer container,
            NativeWebRequest request,
            @Nullable WebDataBinderFactory binders) {
        var bufferedRequest = request.getNativeRequest(BufferedRequest.class);
        var response = request.getNativeResponse(HttpServletResponse.class);
        if (bufferedRequest == null || response == null) {
            throw new IllegalStateException(
                    "the request was not buffered by the routing filter: " + parameter.getMethod());
        }
        bufferedRequest.useFeatureLevel(featureLevel.agreed());
        if (parameter.getParameterType() == CoordinationMutation.class) {
            return new CoordinationMutation(bufferedRequest, response, coordinationGroup, dependencies);
        }
        if (!bufferedRequest.isAnsweredAnywhere()) {
            throw new IllegalStateException("the path is not below an AnyNodeCollection: " + parameter.getMethod());
        }
        return new DataGroupMutation(bufferedRequest, response, randomIds, guardChecks, json, clock);
    }
}
