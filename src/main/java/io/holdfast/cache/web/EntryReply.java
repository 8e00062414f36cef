package io.holdfast.cache.web;

import io.holdfast.cache.EntryContent;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.service.ValueCompression;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** Writes an entry to the response, in the same way wherever it was found. */
final class EntryReply {

    private EntryReply() {}

    /**
     * Writes the value directly to the output stream: finding a message converter costs more than looking up the
     * entry.
     *
     * @param headers the headers of this response
     */
    static void show(
            ReadResult readResult,
            EntryContent content,
            EntryHeaders headers,
            HttpServletRequest request,
            HttpServletResponse response)
            throws IOException {
        headers.entry(readResult);
        if (WriteOptions.matches(request, readResult.version())) {
            response.setStatus(HttpServletResponse.SC_NOT_MODIFIED);
            return;
        }
        headers.content(content.type());
        var value = ValueCompression.plain(content);
        response.setContentLength(value.remaining());
        response.getOutputStream().write(value.array(), value.arrayOffset() + value.position(), value.remaining());
    }
}
