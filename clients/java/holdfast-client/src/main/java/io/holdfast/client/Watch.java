package io.holdfast.client;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A subscription to the state of an election, a member group or a prefix of a cache. The listener is called on the
 * watch's own thread, always with the latest state, so it may miss short-lived states in between. A watch continues after
 * outages. A listener that throws an exception is called again every second until it returns normally.
 */
public final class Watch implements AutoCloseable {

    private static final Duration POLL = Duration.ofSeconds(20);

    /** Extracts the watched state from a response. */
    interface StateReader<T> {
        T read(JsonObject response) throws InterruptedException;
    }

    private final BackgroundLoop loop;

    private Watch(BackgroundLoop loop) {
        this.loop = loop;
    }

    static <T> Watch start(
            ClientContext context, String subject, String path, StateReader<T> reader, Consumer<T> listener) {
        Objects.requireNonNull(listener, "listener");
        return start(context.background(), subject, new InterruptibleTask() {
            private String version;
            private T reported;

            @Override
            public void run() throws InterruptedException {
                var request = version == null
                        ? Request.get(path)
                        : Request.get(path + "?after=" + version + "&wait=" + Request.duration(POLL))
                                .held(POLL);
                var response = context.cluster().sendInterruptibly(request).json();
                var state = reader.read(response);
                if (!state.equals(reported)) {
                    // A listener that fails may have applied a part of the state, so any next state is reported.
                    version = null;
                    reported = null;
                    listener.accept(state);
                    reported = state;
                }
                version = response.text("version");
            }
        });
    }

    /** Repeats a long poll until the watch is closed. */
    static Watch start(BackgroundTasks background, String subject, InterruptibleTask poll) {
        var loop = new BackgroundLoop("watch of " + subject, poll);
        background.start(loop);
        return new Watch(loop);
    }

    /** Ends the subscription. If the listener is running, interrupts it and waits for it to return. */
    @Override
    public void close() {
        loop.stopAndJoin();
    }
}
