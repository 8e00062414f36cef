package io.holdfast.cache.web;

import io.holdfast.cache.EntryContent;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.service.ValueCompression;
import io.holdfast.web.RequestMemory;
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
        if (WriteOptions.matches(request, readResult.version())) {
            headers.entry(readResult);
            response.setStatus(HttpServletResponse.SC_NOT_MODIFIED);
            return;
        }
        var value = ValueCompression.plain(content);
        RequestMemory.of(request).reserve(ValueCompression.heapBytes(content, value));
        headers.entry(readResult);
        headers.content(content.type());
        response.setContentLength(value.remaining());
        response.getOutputStream().write(value.array(), value.arrayOffset() + value.position(), value.remaining());
    }
}
