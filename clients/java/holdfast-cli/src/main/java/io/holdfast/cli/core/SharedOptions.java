package io.holdfast.cli.core;

import java.util.Set;
import picocli.CommandLine.Option;

/** The options of all commands. An option that is not given is empty. */
public final class SharedOptions {

    public static final Set<String> NAMES = Set.of("-o", "--output", "--context", "--url", "--key-file", "--ca");

    @Option(
            names = {"-o", "--output"},
            paramLabel = "json|table",
            description = "print the server's response unchanged, or print as on a terminal even in a pipe")
    public String format = "";

    @Option(names = "--context", paramLabel = "NAME", description = "use this cluster")
    public String context = "";

    @Option(names = "--url", paramLabel = "URL[,URL...]", description = "use these nodes")
    public String url = "";

    @Option(names = "--key-file", paramLabel = "FILE", description = "read the API key from this file")
    public String keyFile = "";

    @Option(names = "--ca", paramLabel = "FILE", description = "trust this CA certificate, for nodes that use https")
    public String ca = "";

    /** Returns the name of an option that is given, or an empty string. */
    public String firstGiven() {
        String[][] options = {
            {"--output", format}, {"--context", context}, {"--url", url}, {"--key-file", keyFile}, {"--ca", ca}
        };
        for (var option : options) {
            if (!option[1].isEmpty()) {
                return option[0];
            }
        }
        return "";
    }
}
