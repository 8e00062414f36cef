package io.holdfast.conformance;

import io.holdfast.client.ReceivedMessage;
import java.util.Map;
import java.util.Queue;

/** Runs the jobs of one worker of a history, and records their starts and ends. */
record SleepingJobs(String worker, Queue<Map<String, ?>> journal) {

    /** Returns whether the job has succeeded. */
    boolean run(ReceivedMessage message) throws InterruptedException {
        var job = (Map<?, ?>) message.body().json();
        var outcome = "cancelled";
        record(job, "started");
        try {
            Thread.sleep(((Number) job.get("millis")).longValue());
            outcome = job.get("fails").equals(true) && message.attempt() == 1 ? "failed" : "finished";
            return outcome.equals("finished");
        } finally {
            record(job, outcome);
        }
    }

    private void record(Map<?, ?> job, String event) {
        journal.add(Map.of("worker", worker, "job", job.get("job"), "event", event));
    }
}
