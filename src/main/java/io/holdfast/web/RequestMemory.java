package io.holdfast.web;

import jakarta.servlet.http.HttpServletRequest;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/**
 * The heap that one request has reserved for its content: its body, the objects that are parsed from it, and the data
 * of its response. A reservation lasts until the request ends. Thread-safe.
 *
 * <p>Memory is reserved before it is allocated if the size is known. Stored data is reserved as soon as it has been
 * read, before the thread blocks again, and is discarded if that fails.
 */
public interface RequestMemory {

    /** The name of the request attribute. */
    String ATTRIBUTE = RequestMemory.class.getName();

    /** For work that no request has caused, and for health probes. */
    RequestMemory UNLIMITED = new RequestMemory() {
        @Override
        public void reserve(long bytes) {
            // There is always room.
        }

        @Override
        public void reserveAtLeast(long bytes) {
            // There is always room.
        }

        @Override
        public void release(long bytes) {
            // Nothing was counted.
        }
    };

    static RequestMemory of(HttpServletRequest request) {
        return request.getAttribute(ATTRIBUTE) instanceof RequestMemory memory ? memory : UNLIMITED;
    }

    /** The memory of the request that the current thread handles. */
    static RequestMemory current() {
        var request = RequestContextHolder.getRequestAttributes();
        return request != null
                        && request.getAttribute(ATTRIBUTE, RequestAttributes.SCOPE_REQUEST)
                                instanceof RequestMemory memory
                ? memory
                : UNLIMITED;
    }

    /**
     * Reserves additional memory. The request must not have changed anything that it cannot undo.
     *
     * @throws MemoryRefusedException if the node has no room for it
     */
    void reserve(long bytes);

    /** Like {@link #reserve}, but counts what the request has reserved already. */
    void reserveAtLeast(long bytes);

    /** Returns a part of the reservation before the request ends. */
    void release(long bytes);
}
