package io.holdfast.web;

import jakarta.servlet.http.HttpServletRequest;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** The trace of a request. It is a request attribute rather than thread state, because requests use several threads. */
public interface RequestTrace {

    /** The headers of W3C Trace Context. */
    String PARENT = "traceparent";

    String STATE = "tracestate";

    String ATTRIBUTE = RequestTrace.class.getName();

    /** The trace of a request that is not sampled, and of all requests if tracing is off. */
    RequestTrace NONE = new RequestTrace() {
        @Override
        public <T extends @Nullable Object> T span(String name, String group, Supplier<T> work) {
            return work.get();
        }

        @Override
        public void propagate(BiConsumer<String, String> headers) {
            // The client's headers stay as they are.
        }
    };

    static RequestTrace of(HttpServletRequest request) {
        return request.getAttribute(ATTRIBUTE) instanceof RequestTrace trace ? trace : NONE;
    }

    /** The trace of the request that the current thread handles. */
    static RequestTrace current() {
        return RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes attributes
                ? of(attributes.getRequest())
                : NONE;
    }

    /** Runs work that concerns a Raft group in a child span of the request. */
    <T extends @Nullable Object> T span(String name, String group, Supplier<T> work);

    /** Sets the headers with which another node continues this trace. */
    void propagate(BiConsumer<String, String> headers);
}
