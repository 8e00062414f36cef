package io.holdfast.cli.cluster;

import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Target;
import io.holdfast.client.ApiRequest;
import io.holdfast.client.HoldfastException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Prints the findings of the server's diagnosis. */
public final class Diagnosis {

    private Diagnosis() {}

    static ApiRequest request() {
        return Target.of("cluster", "diagnosis").request("GET").within(Duration.ofSeconds(15));
    }

    /** Refers to doctor if there are findings. Prints nothing in a pipe, where scripts read the last line of status. */
    public static void printHint(Invocation invocation) throws InterruptedException {
        if (!invocation.output().isForReading()) {
            return;
        }
        try {
            var response = invocation.cluster().send(request().within(Duration.ofSeconds(5)));
            var status = response.json().text("status");
            if (response.isSuccess() && !status.isEmpty() && !status.equals("ok")) {
                var codes = response.json().list("findings").stream()
                        .filter(finding -> !finding.text("severity").equals("note"))
                        .map(finding -> finding.text("code"))
                        .distinct()
                        .collect(Collectors.joining(", "));
                invocation
                        .output()
                        .say("Diagnosis: %s (%s). For remedies, run: %s"
                                .formatted(status, codes, invocation.pasteable(List.of("doctor"))));
            }
        } catch (HoldfastException _) {
            // The status is complete without the hint.
        }
    }

    static void print(Document diagnosis, Checklist checks, Invocation invocation) {
        var output = invocation.output();
        if (diagnosis.text("status").equals("ok")) {
            checks.ok("the diagnosis of " + diagnosis.text("node") + " finds no problem in the cluster");
        }
        for (var finding : diagnosis.list("findings")) {
            // In a pipe, a script that selects lines by their prefix also gets the remedy.
            var summary = finding.text("summary") + (output.isForReading() ? "" : " " + finding.text("remedy")) + " ["
                    + finding.text("code") + "]";
            if (finding.isTrue("failsDoctor")) {
                checks.fail(summary);
            } else if (finding.text("severity").equals("note")) {
                checks.note(summary);
            } else {
                checks.warn(summary);
            }
            if (output.isForReading()) {
                checks.detail(finding.text("remedy"));
            }
            if (finding.has("command")) {
                checks.detail(command(finding.list("command"), invocation));
            }
        }
        diagnosis
                .at("omitted")
                .members()
                .forEach((code, count) ->
                        checks.note("further findings that are not shown: " + count.text("") + " [" + code + "]"));
        if (diagnosis.has("missing.0")) {
            checks.note("these nodes did not report their findings: "
                    + diagnosis.text("missing.*").replace(",", ", "));
        }
    }

    /** An argument cannot contain NUL, and options drop trailing line breaks, so the command would select another name. */
    private static String command(List<Document> arguments, Invocation invocation) {
        var words = arguments.stream().map(word -> word.exact("")).toList();
        return words.stream().anyMatch(word -> word.contains("\0") || word.endsWith("\n"))
                ? "# The command line cannot express this name: use the console or the HTTP API."
                : invocation.pasteable(words);
    }
}
