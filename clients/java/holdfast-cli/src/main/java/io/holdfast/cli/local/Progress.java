package io.holdfast.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.Invocation;
import java.time.Duration;

/** Shows a wait: on a terminal in one line that is overwritten, and elsewhere as a line every ten seconds. */
final class Progress implements AutoCloseable {

    private static final String CLEAR_LINE = "\r\u001b[K";
    private static final Duration LINE_INTERVAL = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    private final Invocation invocation;
    private final Stopwatch sinceStart = new Stopwatch();
    private Stopwatch sinceLine = new Stopwatch();

    Progress(Invocation invocation) {
        this.invocation = invocation;
    }

    long seconds() {
        return sinceStart.seconds();
    }

    /** Shows the text, and pauses until the caller is to check again. */
    void pause(String text) throws InterruptedException {
        var output = invocation.output();
        if (invocation.shell().isOutputTerminal()) {
            output.write((CLEAR_LINE + text).getBytes(UTF_8));
        } else if (sinceLine.hasReached(LINE_INTERVAL)) {
            output.say(text);
            sinceLine = new Stopwatch();
        }
        output.flush();
        Thread.sleep(POLL_INTERVAL);
    }

    /** Removes the line from the terminal. */
    void clear() {
        if (invocation.shell().isOutputTerminal()) {
            invocation.output().write(CLEAR_LINE.getBytes(UTF_8));
        }
    }

    @Override
    public void close() {
        clear();
    }
}
