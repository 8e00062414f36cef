package io.holdfast.cli.local;

import static io.holdfast.cli.core.CommandFailure.failed;

import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the logs of local nodes. */
public final class LogsCommand {

    private static final int FEW_LINES = 20;
    private static final int MANY_LINES = 200;
    private static final Duration FOLLOW_INTERVAL = Duration.ofMillis(200);

    private final Output output;
    private final LocalCluster cluster;
    private final Map<String, LogFile> logs = new LinkedHashMap<>();
    private String shown = "";

    public LogsCommand(Invocation invocation) throws IOException {
        output = invocation.output();
        cluster = new LocalCluster(invocation);
    }

    @Command(name = "logs", description = "show the last lines of the logs, or follow them")
    public void logs(
            @Parameters(paramLabel = "NODE", arity = "0..1", description = "default: all nodes") @Nullable String name,
            @Option(
                            names = {"-f", "--follow"},
                            description = "print new lines until interrupted")
                    boolean follow)
            throws IOException, InterruptedException {
        cluster.requireExists();
        for (var node : name == null ? cluster.nodes() : List.of(cluster.node(name))) {
            var file = cluster.checkout().root().relativize(node.log()).toString();
            if (!Files.isRegularFile(node.log())) {
                throw failed("there is no log yet: " + file);
            }
            logs.put(file, new LogFile(node.log()));
        }
        for (var log : logs.entrySet()) {
            print(log.getKey(), log.getValue().lastLines(follow || logs.size() > 1 ? FEW_LINES : MANY_LINES));
        }
        if (follow) {
            follow();
        }
    }

    private void follow() throws IOException, InterruptedException {
        while (true) {
            output.flush();
            Thread.sleep(FOLLOW_INTERVAL);
            for (var log : logs.entrySet()) {
                print(log.getKey(), log.getValue().appended());
            }
        }
    }

    private void print(String file, byte[] text) {
        if (text.length > 0 && logs.size() > 1 && !file.equals(shown)) {
            output.say("==> " + file + " <==");
            shown = file;
        }
        output.write(text);
    }
}
