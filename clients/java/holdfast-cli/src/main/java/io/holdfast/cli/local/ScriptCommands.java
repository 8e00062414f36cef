package io.holdfast.cli.local;

import static io.holdfast.cli.core.CommandFailure.failed;
import static io.holdfast.cli.core.CommandFailure.misused;

import io.holdfast.cli.core.Invocation;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Describes the commands that {@code ./holdfast} passes to scripts, for the help and for completion. */
public final class ScriptCommands {

    private final Invocation invocation;

    public ScriptCommands(Invocation invocation) {
        this.invocation = invocation;
    }

    @Command(name = "demo", description = "take a narrated tour on a temporary cluster")
    public void demo(
            @Option(names = "--no-pause", description = "do not wait for Enter between steps") boolean noPause) {
        throw refusal("demo");
    }

    @Command(name = "bench", description = "run the benchmark; see bench --help")
    public void bench(@Parameters(paramLabel = "ARGUMENT") @Nullable List<String> arguments) {
        throw refusal("bench");
    }

    @Command(name = "prove", description = "test the guarantees with power cuts, damaged disks and planted bugs")
    public void prove(@Parameters(paramLabel = "minutes|hour|night") @Nullable List<String> arguments) {
        throw refusal("prove");
    }

    /** The script has not recognized the command, because an option precedes it, or because it is holdfast.cmd. */
    private RuntimeException refusal(String command) {
        var option = invocation.options().firstGiven();
        return option.isEmpty()
                ? failed(command + " is a bash script: on Windows, run ./holdfast " + command + " in WSL")
                : misused(command + " does not accept " + option);
    }
}
