package io.holdfast.web.server;

import io.holdfast.web.routing.BufferedRequest;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletWebRequest;
import org.springframework.web.servlet.HandlerExceptionResolver;

/**
 * Calls the controller of a mutation without Spring's dispatcher servlet, which prepares views, locales and asynchronous
 * answers for each request. Routes, interceptors, argument resolvers and exception handlers are the dispatcher's own, so a
 * request means the same on both ways. One that is not plain, such as with a percent-encoded name, goes on to the dispatcher.
 */
final class DirectDispatchFilter extends HttpFilter {

    private static final long serialVersionUID = 1L;

    /** What the dispatcher works with. */
    record Routes(
            IndexedHandlerMapping mapping, Map<Method, ControllerCall> calls, HandlerExceptionResolver failures) {}

    private transient volatile @Nullable Routes routes;

    /** Filters are created before controllers, so the routes follow later. */
    void use(Routes known) {
        routes = known;
    }

    @Override
    protected void doFilter(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var known = routes;
        var operation = known != null && request instanceof BufferedRequest
                ? known.mapping().plainOperation(request)
                : null;
        var call = known == null || operation == null ? null : known.calls().get(operation.getMethod());
        if (known == null || call == null) {
            chain.doFilter(request, response);
            return;
        }
        var exchange = new ServletWebRequest(request, response);
        RequestContextHolder.setRequestAttributes(exchange);
        try {
            dispatch(known, call, exchange, response);
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new ServletException(e);
        } finally {
            RequestContextHolder.resetRequestAttributes();
        }
    }

    private static void dispatch(
            Routes routes, ControllerCall call, ServletWebRequest exchange, HttpServletResponse response)
            throws Exception {
        var request = exchange.getRequest();
        var operation = call.operation();
        var interceptors = routes.mapping().interceptors(operation, request);
        int passed = 0;
        try {
            for (; passed < interceptors.size(); passed++) {
                if (!interceptors.get(passed).preHandle(request, response, operation)) {
                    return;
                }
            }
            call.answer(exchange);
        } catch (Exception e) {
            if (!response.isCommitted()) {
                response.setContentType(null);
                response.resetBuffer();
            }
            if (routes.failures().resolveException(request, response, operation, e) == null) {
                throw e;
            }
        } finally {
            while (passed > 0) {
                interceptors.get(--passed).afterCompletion(request, response, operation, null);
            }
        }
    }
}
