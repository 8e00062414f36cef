package io.holdfast.web.routing;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.web.Api;
import io.holdfast.web.BufferedRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;

/** Relays an event stream from the leader, for a node without a replica of the coordination group. */
public final class StreamRelay {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
    private static final int BUFFER_BYTES = 8 << 10;
    private static final List<String> HEADERS =
            List.of(HttpHeaders.CONTENT_TYPE, HttpHeaders.CACHE_CONTROL, HttpHeaders.RETRY_AFTER, "X-Accel-Buffering");

    private final Forwarder forwarder;
    private final LeaderWatch watch;

    StreamRelay(Forwarder forwarder, LeaderWatch watch) {
        this.forwarder = forwarder;
        this.watch = watch;
    }

    /**
     * Relays until either side disconnects, the leader changes or this node stops.
     *
     * @return false if the leader cannot be reached, and nothing was written
     */
    boolean relay(BufferedRequest request, HttpServletResponse response, ClusterNode leader) {
        var upstream = forwarder.openStream(request, leader);
        if (upstream == null) {
            // A reconnecting EventSource gives up at any status but 200, and tries again after an empty stream.
            boolean isResuming = request.getHeader("Last-Event-ID") != null;
            if (isResuming) {
                response.setContentType(MediaType.TEXT_EVENT_STREAM_VALUE);
            }
            return isResuming;
        }
        response.setStatus(upstream.statusCode());
        response.setHeader(Api.LEADER, leader.node());
        HEADERS.forEach(
                name -> upstream.headers().firstValue(name).ifPresent(value -> response.setHeader(name, value)));
        var closer = Thread.ofVirtual().name("stream-relay").start(() -> closeWhenDue(upstream.body(), leader));
        try {
            var out = response.getOutputStream();
            var buffer = new byte[BUFFER_BYTES];
            for (int count; (count = upstream.body().read(buffer)) >= 0; ) {
                out.write(buffer, 0, count);
                out.flush();
            }
        } catch (IOException _) {
            // The stream ends; a client that is still connected resumes it with Last-Event-ID.
        } finally {
            closer.interrupt();
        }
        return true;
    }

    /** Closing the stream ends a read that is blocked on a frozen or unreachable leader. */
    private void closeWhenDue(InputStream upstream, ClusterNode leader) {
        try (upstream) {
            do {
                Thread.sleep(CHECK_INTERVAL);
            } while (!watch.endsForwardedWaits()
                    && watch.now() instanceof LeaderLocation.There(var current)
                    && current.node().equals(leader.node()));
        } catch (InterruptedException | IOException _) {
            // The relay has ended.
        }
    }
}
