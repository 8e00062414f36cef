package io.holdfast.architecture.bad.queue.service;

import jakarta.servlet.http.HttpServletRequest;

/** Violates the rule that the application layer does not use the servlet API. */
final class HeaderReader {

    String group(HttpServletRequest request) {
        return request.getHeader("Holdfast-Group");
    }
}
