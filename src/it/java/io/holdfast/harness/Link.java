package io.holdfast.harness;

/** A directed link between two nodes: the direction in which a connection was opened, or in which data flows. */
public record Link(String from, String to) {

    Link back() {
        return new Link(to, from);
    }

    @Override
    public String toString() {
        return from + "->" + to;
    }
}
