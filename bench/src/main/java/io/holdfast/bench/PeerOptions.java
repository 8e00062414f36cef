package io.holdfast.bench;

import java.util.List;
import picocli.CommandLine.Option;

/** The option that selects the systems to compare with. */
final class PeerOptions {

    private final List<String> known;

    @Option(
            names = "--peers",
            split = ",",
            paramLabel = "NAME",
            description = "Some of the command's peers, or none. Default: all, or none with --url.")
    List<String> named = List.of();

    /** @param known the peers of the command */
    PeerOptions(String... known) {
        this.known = List.of(known);
    }

    /** The names of the peers, if the option defaults to all or to none. */
    List<String> selected(boolean defaultsToAll) {
        if (named.equals(List.of("all")) || (named.isEmpty() && defaultsToAll)) {
            return known;
        }
        if (named.equals(List.of("none"))) {
            return List.of();
        }
        for (String name : named) {
            Bench.require(
                    known.contains(name), "this command has no peer " + name + ", only " + String.join(", ", known));
        }
        return named;
    }
}
