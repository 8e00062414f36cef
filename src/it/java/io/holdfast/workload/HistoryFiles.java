package io.holdfast.workload;

import io.holdfast.harness.Fault;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.linearizability.History;
import io.holdfast.linearizability.Operation;
import io.holdfast.linearizability.Verdict;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;

/**
 * Writes a workload's history: to the failure artifacts if it is invalid, and always to the directory given by {@code
 * -Dholdfast.histories=DIRECTORY}.
 */
record HistoryFiles(Path evidence, String name) {

    static HistoryFiles of(ProcessCluster cluster, String workload, Fault fault) {
        return new HistoryFiles(cluster.directory(), workload + "-" + fault.name());
    }

    <I, O> void write(Collection<Operation<I, O>> operations, Verdict verdict) {
        if (!(verdict instanceof Verdict.Linearizable)) {
            History.write(operations, evidence.resolve(name + ".jsonl"));
        }
        var wanted = System.getProperty("holdfast.histories");
        if (wanted != null) {
            try {
                var directory = Files.createDirectories(Path.of(wanted));
                History.write(operations, directory.resolve(name + "-" + System.currentTimeMillis() + ".jsonl"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
