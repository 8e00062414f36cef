package io.holdfast.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.Invocation;
import java.time.Duration;

/** Shows a wait: on a terminal in one line that is overwritten, and elsewhere as a line every ten seconds. */
final class Progress implements AutoCloseable {

    private static final Duration LINE_INTERVAL = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    private final Invocation invocation;
    private final Stopwatch sinceStart = new Stopwatch();
    private Stopwatch sinceLine = new Stopwatch();
    private int shownLength;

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
            clear();
            output.write(text.getBytes(UTF_8));
            shownLength = text.length();
        } else if (sinceLine.hasReached(LINE_INTERVAL)) {
            output.say(text);
            sinceLine = new Stopwatch();
        }
        output.flush();
        Thread.sleep(POLL_INTERVAL);
    }

    /** Removes the line from the terminal, without an escape sequence, which a Windows console may print. */
    void clear() {
        if (shownLength > 0) {
            invocation.output().write(("\r" + " ".repeat(shownLength) + "\r").getBytes(UTF_8));
            shownLength = 0;
        }
    }

    @Override
    public void close() {
        clear();
    }
}
