package io.holdfast.client;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A subscription to the state of an election or a member group. The listener is called on the watch's own thread, always
 * with the latest state, so it may miss short-lived states in between. A watch continues after outages and after
 * exceptions from the listener, both of which are logged.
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
        var loop = new BackgroundLoop("watch of " + subject, new InterruptibleTask() {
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
                version = response.text("version");
                if (!state.equals(reported)) {
                    reported = state;
                    listener.accept(state);
                }
            }
        });
        context.background().start(loop);
        return new Watch(loop);
    }

    /** Ends the subscription. If the listener is running, interrupts it and waits for it to return. */
    @Override
    public void close() {
        loop.stopAndJoin();
    }
}
