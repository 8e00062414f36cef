package io.holdfast.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.CommandLineProgram;
import io.holdfast.fixture.Launcher.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs commands against the cluster of {@code -Dholdfast.kubeconfig}, and never against that of the environment. {@code
 * -Dholdfast.cluster-program} names the program through which the cluster is reached, if any; see {@code .ci/cluster.sh}.
 */
record OperatorShell(Path directory) {

    static final String KUBECONFIG = "holdfast.kubeconfig";

    private static final int TIMEOUT_MINUTES = 10;

    private static final String PROLOGUE = """
            set -o pipefail
            export KUBECONFIG=$1
            trap 'kill $(jobs -p) 2>/dev/null; wait' EXIT
            """;

    /** Fails if another program has the port, because the commands would then be sent to that program. */
    private static final String REQUIRE_FREE_PORT = """
            if (: </dev/tcp/127.0.0.1/8080) 2>/dev/null; then echo 'port 8080 is in use' >&2; exit 1; fi
            """;

    /** Runs a procedure after the variables that it needs, and with the image that the cluster already has. */
    String run(Procedure procedure) {
        var text = procedure.text();
        return run((text.contains("$HOLDFAST_URL") ? Procedure.VARIABLES.text() + text : text)
                .replaceAll("(?m)^(docker build|cd k8s/base && kustomize edit) .*\\n", "")
                .replace("registry.example/holdfast,image.tag=0.1.0", "holdfast,image.tag=latest"));
    }

    /** Asserts that every command succeeds, and returns the standard output. */
    String run(String commands) {
        var outcome = attempt(commands);
        assertThat(outcome.exitCode()).as("%s%n%s", commands, outcome.output()).isZero();
        return outcome.output();
    }

    /** Asserts that a command fails, and returns the output with the errors. */
    String refusal(String commands) {
        var outcome = attempt(commands);
        assertThat(outcome.exitCode()).as("%s%n%s", commands, outcome.output()).isNotZero();
        return outcome.output();
    }

    /** Runs commands, one on each line, up to the first failure. Only then does the output include the errors. */
    Outcome attempt(String commands) {
        System.out.println(Instant.now() + " $ " + commands.strip());
        var output = directory.resolve("output.log");
        var errors = directory.resolve("errors.log");
        var builder = new ProcessBuilder(commandLine(commands))
                .directory(directory.toFile())
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile());
        builder.environment().keySet().removeIf(name -> name.matches("(HOLDFAST|HELM|KUBERNETES_SERVICE)_.*"));
        builder.environment().put("PATH", CommandLineProgram.path().getParent() + ":" + System.getenv("PATH"));
        try {
            var process = builder.start();
            if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
                throw new AssertionError("timed out: " + commands + "\n" + Files.readString(output));
            }
            int code = process.exitValue();
            return new Outcome(code, (Files.readString(output) + (code == 0 ? "" : Files.readString(errors))).strip());
        } catch (IOException | InterruptedException e) {
            throw new AssertionError("could not run " + commands, e);
        }
    }

    private static List<String> commandLine(String commands) {
        var script = new StringBuilder(PROLOGUE);
        if (commands.contains("kubectl port-forward")) {
            script.append(REQUIRE_FREE_PORT);
        }
        commands.replace("\\\n", "")
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .map(line -> "{ " + line + "\n} || exit\n")
                .forEach(script::append);
        var words = new ArrayList<String>();
        var program = System.getProperty("holdfast.cluster-program");
        if (program != null) {
            words.addAll(List.of(absolute(program), "run"));
        }
        words.addAll(List.of("bash", "-c", script.toString(), "bash", absolute(System.getProperty(KUBECONFIG))));
        return words;
    }

    private static String absolute(String path) {
        return Path.of(path).toAbsolutePath().toString();
    }
}
