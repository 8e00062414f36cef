package io.holdfast.linearizability;

import io.holdfast.linearizability.FencedResource.Tenure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks requests for several locks: a grant has all the requested locks, holders never conflict, no token is used by
 * two exclusive holders or decreases, a session never holds a part of a grant, and no lock is held after all sessions
 * have ended.
 */
public final class GrantAudit {

    /** One lock of a grant. */
    public record Part(HoldMode mode, long token) {}

    private record Epoch(String lock, long token) {}

    private final FencedResource resource = new FencedResource();
    private final Map<Epoch, String> writers = new LinkedHashMap<>();
    private final List<String> findings = new ArrayList<>();
    private long grants;

    /** Records a grant. Call it after the grant was received, and close the result before the release is sent. */
    public HoldInterval granted(String owner, Map<String, HoldMode> asked, Map<String, Part> told) {
        var modes = new LinkedHashMap<String, HoldMode>();
        told.forEach((lock, part) -> modes.put(lock, part.mode()));
        synchronized (this) {
            grants++;
            if (!modes.equals(asked)) {
                findings.add("%s asked for %s and was granted %s".formatted(owner, asked, told));
            }
        }
        var tenures = new ArrayList<Tenure>();
        told.forEach((lock, part) -> {
            tenures.add(resource.enter(lock, owner, part.token(), part.mode()));
            if (part.mode() == HoldMode.X) {
                writes(owner, new Epoch(lock, part.token()));
            }
        });
        return new HoldInterval(tenures);
    }

    private synchronized void writes(String owner, Epoch epoch) {
        var other = writers.putIfAbsent(epoch, owner);
        if (other != null) {
            findings.add("%s and %s held exclusively under one token: %s".formatted(other, owner, epoch));
        }
    }

    /** Records the number of locks that a session was seen to hold, which must be all that it requested or none. */
    public synchronized void looked(String owner, int atATime, int held) {
        if (held != 0 && held != atATime) {
            findings.add("%s holds %d of %d locks".formatted(owner, held, atATime));
        }
    }

    /** Records whether a lock is free after all sessions have ended. */
    public synchronized void left(String lock, boolean free) {
        if (!free) {
            findings.add(lock + " is still held after all sessions ended");
        }
    }

    public synchronized long grants() {
        return grants;
    }

    public synchronized List<String> findings() {
        var all = new ArrayList<>(findings);
        resource.overlaps().forEach(overlap -> all.add("at the same time: " + overlap));
        resource.refusals().forEach(refused -> all.add("a token decreased: " + refused));
        return all;
    }

    /** The interval during which a client believes it holds all its locks. */
    public static final class HoldInterval implements AutoCloseable {

        private final List<Tenure> tenures;

        private HoldInterval(List<Tenure> tenures) {
            this.tenures = tenures;
        }

        public void write() {
            tenures.forEach(Tenure::write);
        }

        @Override
        public void close() {
            tenures.forEach(Tenure::close);
        }
    }
}
