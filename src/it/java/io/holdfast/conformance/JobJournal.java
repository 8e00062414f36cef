package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** The starts and ends of the handlers of one history, in the order in which its adapter saw them. */
record JobJournal(WorkerHistory history, List<Entry> entries) {

    /** @param event {@code started}, {@code finished}, {@code failed} or {@code cancelled} */
    record Entry(String worker, int job, String event) {

        boolean isStart() {
            return event.equals("started");
        }
    }

    static JobJournal of(WorkerHistory history, JsonNode entries) {
        return new JobJournal(history, List.of(JsonPatterns.JSON.treeToValue(entries, Entry[].class)));
    }

    void assertConcurrencyAndOrder() {
        var running = new HashMap<String, Integer>();
        var latest = new HashMap<String, Entry>();
        for (var entry : entries) {
            assertThat(running.merge(entry.worker(), entry.isStart() ? 1 : -1, Integer::sum))
                    .as("running handlers")
                    .isLessThanOrEqualTo(history.concurrency());
            var group = history.jobs().get(entry.job()).group();
            var previous = latest.put(group, entry);
            if (entry.isStart() && !group.isEmpty() && previous != null) {
                assertThat(!previous.isStart() && previous.job() <= entry.job())
                        .as("%s may follow %s in its group", entry, previous)
                        .isTrue();
            }
        }
    }

    void assertNoneIsLost(Set<Integer> dead) {
        var finished = jobsWith("finished");
        assertThat(jobs(job -> !finished.contains(job) && !dead.contains(job)))
                .as("jobs that are neither finished nor dead")
                .isEmpty();
    }

    /**
     * Returns the jobs that have suffered from the events, by what happened to them.
     *
     * @param dead the reason of each dead letter
     */
    Map<String, Object> violations(Map<Integer, String> dead) {
        var found = new TreeMap<String, Set<Integer>>();
        var started = jobsWith("started");
        var failed = jobsWith("failed");
        Predicate<Integer> hasDied = job -> !dead.getOrDefault(job, "group").equals("group");
        found.put("dead but never started", jobs(hasDied.and(job -> !started.contains(job))));
        if (history.isMild()) {
            found.put("dead but never failed", jobs(hasDied.and(job -> !failed.contains(job))));
            found.put("cancelled", jobsWith("cancelled"));
            found.put("repeated", repeated());
        }
        found.values().removeIf(Set::isEmpty);
        return new TreeMap<>(found);
    }

    long failures() {
        return entries.stream().filter(it -> it.event().equals("failed")).count();
    }

    private Set<Integer> repeated() {
        var finished = new HashSet<Integer>();
        var repeated = new TreeSet<Integer>();
        for (var entry : entries) {
            if (finished.contains(entry.job())) {
                repeated.add(entry.job());
            } else if (entry.event().equals("finished")) {
                finished.add(entry.job());
            }
        }
        return repeated;
    }

    private Set<Integer> jobs(Predicate<Integer> condition) {
        return history.jobs().stream()
                .map(WorkerHistory.Job::number)
                .filter(condition)
                .collect(Collectors.toSet());
    }

    private Set<Integer> jobsWith(String event) {
        return entries.stream()
                .filter(it -> it.event().equals(event))
                .map(Entry::job)
                .collect(Collectors.toSet());
    }
}
