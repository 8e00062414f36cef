package io.holdfast.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.DiagnosisProbe;
import io.holdfast.diagnosis.DiagnosisReport;
import io.holdfast.harness.Reply.Answered;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Polls the diagnosis of all nodes in the background, and collects the critical findings. */
public final class CriticalFindings implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final Set<String> findings = new ConcurrentSkipListSet<>();
    private final AtomicInteger reports = new AtomicInteger();
    private final HttpApi http;
    private final ScheduledExecutorService threads;

    public CriticalFindings(ProcessCluster cluster) {
        http = new HttpApi(cluster::url, Duration.ofSeconds(10));
        threads = Executors.newScheduledThreadPool(cluster.names().size());
        for (var node : cluster.names()) {
            var unused =
                    threads.scheduleWithFixedDelay(() -> poll(node), 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** Nodes that are down report nothing. */
    private void poll(String node) {
        if (http.get(node, DiagnosisProbe.PATH) instanceof Answered answer && answer.status() == 200) {
            reports.incrementAndGet();
            new DiagnosisReport(answer.body())
                    .findings().stream()
                            .filter(item -> item.isProblem() && item.severity().equals("critical"))
                            .forEach(item -> findings.add(node + ": " + item));
        }
    }

    public void assertNone() {
        assertThat(reports).as("reports").hasPositiveValue();
        assertThat(findings).as("critical findings").isEmpty();
    }

    @Override
    public void close() {
        threads.shutdownNow();
        http.close();
    }
}
