package io.holdfast.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.embedded.EmbeddedNode;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A node that runs inside this JVM. */
record EmbeddedRun(EmbeddedNode node) implements NodeRun {

    static EmbeddedRun start(List<String> arguments, InstantSource clock, Path log) throws IOException {
        // Not a channel, which an interrupted thread would close.
        var out = new PrintStream(new FileOutputStream(log.toFile(), true), true, UTF_8);
        var node = new EmbeddedNode(arguments, System.getenv(), clock, out::print);
        var unused = node.exit().thenRun(out::close);
        return new EmbeddedRun(node);
    }

    @Override
    public void terminate() {
        node.terminate();
    }

    @Override
    public void kill() {
        node.kill();
    }

    @Override
    public boolean awaitExit(Duration limit) throws InterruptedException {
        try {
            node.exit().get(limit.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException _) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public OptionalInt exitCode() {
        return node.exit().isDone() ? OptionalInt.of(node.exit().join()) : OptionalInt.empty();
    }

    @Override
    public long pid() {
        return ProcessHandle.current().pid();
    }
}
