package io.holdfast.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.Reply;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.SpeedBound;
import java.time.Duration;
import java.util.function.Predicate;

/** Reads the diagnosis of one node over HTTP. A wait that times out fails with the last report. */
public record DiagnosisProbe(HttpApi api, String node) {

    public static final String PATH = "/api/v1/cluster/diagnosis";

    /** The longest delay of a code, and enough time for a busy machine. */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private static final Duration RESPONSE_MAX = Duration.ofSeconds(2);

    public DiagnosisReport report() {
        return switch (fetch()) {
            case DiagnosisReport report -> report;
            case Object reply -> throw new AssertionError("no diagnosis from " + node + ": " + reply);
        };
    }

    /** Like {@link #report}, and checks the time that the response takes. */
    public DiagnosisReport timedReport(String situation) {
        long begun = System.nanoTime();
        var report = report();
        new SpeedBound("diagnosis " + situation, RESPONSE_MAX).check(Duration.ofNanos(System.nanoTime() - begun));
        return report;
    }

    /** Waits for a finding with the full severity of its code; the subject is written as in {@code node n3}. */
    public DiagnosisReport.Item awaitFinding(FindingCode code, String subject) {
        return awaitReportWith(code, subject).find(code, subject).orElseThrow();
    }

    /** Like {@link #awaitFinding}, but returns the whole report. */
    public DiagnosisReport awaitReportWith(FindingCode code, String subject) {
        var severity = code.severity().word();
        return await(
                "%s %s (%s)".formatted(severity, code.word(), subject),
                report -> report.find(code, subject)
                        .filter(item -> item.severity().equals(severity))
                        .isPresent());
    }

    /** Like {@link #awaitFinding}, for a subject that the test cannot predict. */
    public DiagnosisReport.Item awaitAny(FindingCode code) {
        var seen = await(code.word(), report -> !report.findings(code).isEmpty());
        return awaitFinding(code, seen.findings(code).getFirst().subject());
    }

    /** Waits for a report without {@linkplain DiagnosisReport.Item#isProblem problems}. */
    public DiagnosisReport awaitHealthy() {
        var healthy = await(
                "a report without problems",
                report -> report.findings().stream().noneMatch(DiagnosisReport.Item::isProblem));
        assertThat(healthy.missing()).as("%s", healthy).isEmpty();
        if (healthy.findings().stream().allMatch(item -> item.severity().equals("note"))) {
            assertThat(healthy.status()).isEqualTo("ok");
        }
        return healthy;
    }

    /** Waits for a report without this code, to which every node has contributed. */
    public DiagnosisReport awaitGone(FindingCode code) {
        return await(
                "a complete report without " + code.word(),
                report -> report.missing().isEmpty() && report.findings(code).isEmpty());
    }

    /** Waits for a report without this finding, to which every node has contributed. */
    public DiagnosisReport awaitGone(FindingCode code, String subject) {
        return await(
                "a complete report without %s (%s)".formatted(code.word(), subject),
                report ->
                        report.missing().isEmpty() && report.find(code, subject).isEmpty());
    }

    public DiagnosisReport await(String wanted, Predicate<DiagnosisReport> isWanted) {
        return (DiagnosisReport) Eventually.until(
                LIMIT,
                wanted + " on " + node,
                this::fetch,
                seen -> seen instanceof DiagnosisReport report && isWanted.test(report));
    }

    /** Returns the report, or the reply that came instead. */
    private Object fetch() {
        var reply = api.get(node, PATH);
        return reply instanceof Reply.Answered answered && answered.status() == 200
                ? new DiagnosisReport(answered.body())
                : reply;
    }
}
