package io.holdfast.bench;

import java.io.IOException;
import java.util.Optional;

/** Another build of Holdfast, on a cluster of its own. */
record Baseline(Holdfast build) implements Contender {

    @Override
    public String name() {
        return "baseline";
    }

    @Override
    public String cycle() {
        return "the same, on " + build.options().jar() + ".";
    }

    @Override
    public boolean consensus() {
        return true;
    }

    @Override
    public Optional<String> missing() {
        return build.missing();
    }

    @Override
    public Cluster start(Nodes nodes) throws IOException, InterruptedException {
        return build.start(nodes);
    }
}
