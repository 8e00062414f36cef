package io.holdfast.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** The base of tests that run the program as the launcher of an empty checkout, with ports of its own. */
abstract class CheckoutTest extends CommandTest {

    private static final int PORTS = 10;
    private static final AtomicInteger NEXT_BASE = new AtomicInteger(Integer.getInteger("holdfast.ports", 21_000));

    int httpBase;

    @BeforeEach
    void useCheckout() {
        installation = new Checkout(home);
        do {
            httpBase = NEXT_BASE.getAndAdd(PORTS);
        } while (IntStream.range(httpBase, httpBase + PORTS).anyMatch(NodeProbe::isListening));
        environment.remove("HOLDFAST_URL");
        environment.put("HOLDFAST_HTTP_BASE", Integer.toString(httpBase));
        environment.put("HOLDFAST_PEER_BASE", Integer.toString(httpBase + PORTS / 2));
    }

    @AfterEach
    void stopNodes() {
        environment.put("HOLDFAST_DOWN_SECONDS", "0");
        run("down");
    }

    /** Lets {@link StubNode} replace the server and the JVM. */
    void useStubNodes() throws IOException {
        write("target/holdfast.jar", "no jar");
        environment.put("JAVA_HOME", StubNode.javaHome(home.resolve("java")).toString());
    }

    Path write(String file, String content) throws IOException {
        Files.createDirectories(home.resolve(file).getParent());
        return Files.writeString(home.resolve(file), content);
    }

    /** Returns the output of a command that must succeed. */
    String succeeded(String line) {
        var outcome = run(line);
        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
        return outcome.output();
    }

    /** Returns the output of a command that must fail with the exit code 1. */
    String failed(String line) {
        var outcome = run(line);
        assertThat(outcome.exitCode()).as(outcome.output()).isOne();
        return outcome.output();
    }

    /** Returns what a stub node has logged under a label at its last start. */
    String logged(String node, String label) throws IOException {
        return Files.readAllLines(home.resolve(".holdfast/" + node + "/node.log")).stream()
                .filter(line -> line.startsWith(label + ": "))
                .toList()
                .getLast()
                .substring(label.length() + 2);
    }
}
