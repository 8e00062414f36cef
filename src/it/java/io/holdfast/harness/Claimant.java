package io.holdfast.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalInt;

/** A second node that runs under the name of a cluster's node, at other addresses. Closing it kills it. */
public final class Claimant implements AutoCloseable {

    /** The exit code for an invalid configuration. */
    private static final int REFUSED = 78;

    private final Node node;

    public Claimant(Node node) {
        this.node = node;
    }

    /** Empty while the claimant is running. */
    public OptionalInt exitCode() {
        return node.exitCode();
    }

    /** Asserts that the claimant has exited because of its name, and not because of another setting. */
    public void assertRefused() {
        assertThat(exitCode()).as(node.logTail(20)).hasValue(REFUSED);
        assertThat(node.log()).contains(node.name() + " is already running at");
    }

    public int httpPort() {
        return node.httpPort();
    }

    @Override
    public void close() {
        node.killIfRunning();
    }
}
