package io.holdfast.linearizability;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Checks two invariants of a semaphore. The permits that are definitely held (from the grant response to the release
 * request) never exceed its size. A grant that was requested after another was received has a greater token.
 */
public final class PermitAudit {

    private final int size;
    private final List<Grant> grants = new ArrayList<>();

    public PermitAudit(int size) {
        this.size = size;
    }

    private record Change(long nanos, int permits, Grant grant) {}

    /** The permits of one grant. */
    public final class Grant {

        private final String owner;
        private final long token;
        private final long invokedNanos;
        private final long acknowledgedNanos;
        private final List<Change> changes = new ArrayList<>();
        private int left;

        private Grant(String owner, int permits, long token, long invokedNanos, long acknowledgedNanos) {
            this.owner = owner;
            this.token = token;
            this.invokedNanos = invokedNanos;
            this.acknowledgedNanos = acknowledgedNanos;
            this.left = permits;
            changes.add(new Change(acknowledgedNanos, permits, this));
        }

        /** Records a release. Call it just before the request is sent. */
        public void givesBack(int permits, long nowNanos) {
            synchronized (PermitAudit.this) {
                int given = Math.min(permits, left);
                left -= given;
                changes.add(new Change(nowNanos, -given, this));
            }
        }

        @Override
        public String toString() {
            return "%s with token %d, requested at %,d us, received at %,d us"
                    .formatted(owner, token, invokedNanos / 1_000, acknowledgedNanos / 1_000);
        }
    }

    public synchronized Grant granted(
            String owner, int permits, long token, long invokedNanos, long acknowledgedNanos) {
        var grant = new Grant(owner, permits, token, invokedNanos, acknowledgedNanos);
        grants.add(grant);
        return grant;
    }

    public synchronized int grants() {
        return grants.size();
    }

    /** The maximum number of permits that were definitely held at the same time. */
    public synchronized int most() {
        int out = 0;
        int most = 0;
        for (var change : changes()) {
            out += change.permits();
            most = Math.max(most, out);
        }
        return most;
    }

    public synchronized List<String> findings() {
        var findings = new ArrayList<String>();
        int out = 0;
        for (var change : changes()) {
            out += change.permits();
            if (out > size && change.permits() > 0) {
                findings.add("%d permits of %d are held after %s".formatted(out, size, change.grant()));
            }
        }
        addTokensThatDoNotGrow(findings);
        return findings;
    }

    private List<Change> changes() {
        return grants.stream()
                .flatMap(grant -> grant.changes.stream())
                .sorted(Comparator.comparingLong(Change::nanos).thenComparingInt(Change::permits))
                .toList();
    }

    private void addTokensThatDoNotGrow(List<String> findings) {
        var known = grants.stream()
                .sorted(Comparator.comparingLong(grant -> grant.acknowledgedNanos))
                .toList();
        var asked = grants.stream()
                .sorted(Comparator.comparingLong(grant -> grant.invokedNanos))
                .toList();
        Grant highest = null;
        int next = 0;
        for (var grant : asked) {
            for (; next < known.size() && known.get(next).acknowledgedNanos < grant.invokedNanos; next++) {
                var earlier = known.get(next);
                highest = highest == null || earlier.token > highest.token ? earlier : highest;
            }
            if (highest != null && grant.token <= highest.token) {
                findings.add("no greater token: %s, after %s".formatted(grant, highest));
            }
        }
    }
}
