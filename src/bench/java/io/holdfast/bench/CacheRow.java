package io.holdfast.bench;

import io.holdfast.bench.ClosedLoop.OperationKind;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * One measurement of the cache workload.
 *
 * @param local the fraction of reads that a node served from its memory; NaN if no entries were read
 * @param localMin the minimum value of {@code local} for a valid measurement
 */
record CacheRow(String name, int round, int clients, ClosedLoop.Outcome outcome, double local, double localMin) {

    static String head() {
        return String.format(
                Locale.ROOT,
                "%-12s %7s %11s %9s %9s %9s %9s %11s %7s %7s %7s",
                "",
                "clients",
                "requests/s",
                "read p50",
                "read p99",
                "write p50",
                "write p99",
                "CPU s/1000",
                "local",
                "errors",
                "others");
    }

    boolean isValid() {
        return outcome.isValid() && (Double.isNaN(local) || local >= localMin);
    }

    String text() {
        return String.format(
                Locale.ROOT,
                "%-12s %7d %11.0f %9.2f %9.2f %9s %9s %11.4f %7s %7d %6.0f%%%s%s",
                name,
                clients,
                outcome.perSecond(),
                millis(OperationKind.READ, 50),
                millis(OperationKind.READ, 99),
                ResultTable.known("%.2f", millis(OperationKind.WRITE, 50)),
                ResultTable.known("%.2f", millis(OperationKind.WRITE, 99)),
                outcome.cpuSecondsPer1000(),
                ResultTable.known("%.1f%%", local * 100),
                outcome.trouble().errors(),
                outcome.others() * 100,
                isValid() ? "" : "  INVALID",
                outcome.trouble().firstError().isEmpty()
                        ? ""
                        : "  " + outcome.trouble().firstError());
    }

    Map<String, Object> json() {
        var content = new LinkedHashMap<String, Object>();
        content.put("what", name);
        content.put("round", round);
        content.put("clients", clients);
        content.put("valid", isValid());
        content.put("requestsPerSecond", outcome.perSecond());
        content.put("readP50Millis", millis(OperationKind.READ, 50));
        content.put("readP99Millis", millis(OperationKind.READ, 99));
        content.put("writeP50Millis", millis(OperationKind.WRITE, 50));
        content.put("writeP99Millis", millis(OperationKind.WRITE, 99));
        content.put("serverCpuSecondsPer1000", outcome.cpuSecondsPer1000());
        content.put("localShare", local);
        content.put("errors", outcome.trouble().errors());
        content.put("firstError", outcome.trouble().firstError());
        content.put("othersShareOfMachine", outcome.others());
        return content;
    }

    private double millis(OperationKind kind, double percent) {
        var seen = outcome.of(kind);
        return seen.total() == 0 ? Double.NaN : seen.percentileNanos(percent) / 1e6;
    }
}
