package io.holdfast.spring;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Records which entities a thread has read since it acquired its latest lock. The record serves only for warnings, so it
 * may be incomplete. It is synchronized because a JTA transaction can complete on another thread.
 */
final class LockedSections {

    /** Bounds the entities, and also the sections, because a lock with a lease need not be released. */
    private static final int SIZE_MAX = 10_000;

    private static final ThreadLocal<LockedSections> OF_THREAD = ThreadLocal.withInitial(LockedSections::new);

    private record Section(String lock, long number, List<Runnable> checks) {}

    private final Deque<Section> sections = new ArrayDeque<>();

    /** Maps identity hashes, which do not retain the entities, to the number of sections entered before the read. */
    private final Map<Integer, Long> reads = new LinkedHashMap<>();

    private long entered;

    private LockedSections() {}

    static LockedSections ofThread() {
        return OF_THREAD.get();
    }

    /** Records an acquisition, and returns the action for its release. */
    synchronized Runnable enter(String lock) {
        if (!LockScope.HAS_HIBERNATE) {
            return () -> {};
        }
        var section = new Section(lock, ++entered, new CopyOnWriteArrayList<>());
        sections.addLast(section);
        if (sections.size() > SIZE_MAX) {
            sections.removeFirst();
        }
        return () -> {
            section.checks().forEach(LockWarnings::inspect);
            if (leave(section)) {
                PersistenceContexts.warnAboutUnsavedChanges(lock);
            }
        };
    }

    /** Returns whether the thread has left its last section. */
    private synchronized boolean leave(Section section) {
        sections.removeLastOccurrence(section);
        if (sections.isEmpty()) {
            reads.clear();
        }
        return sections.isEmpty();
    }

    /** Runs a check when the latest lock is released. */
    synchronized void checkAtRelease(Runnable check) {
        sections.getLast().checks().add(check);
    }

    synchronized @Nullable String latestLock() {
        return sections.isEmpty() ? null : sections.getLast().lock();
    }

    synchronized void recordRead(Object entity) {
        if (!sections.isEmpty()) {
            reads.put(System.identityHashCode(entity), entered);
            if (reads.size() > SIZE_MAX) {
                reads.remove(reads.keySet().iterator().next());
            }
        }
    }

    synchronized boolean predatesLatestLock(Object entity) {
        return !sections.isEmpty()
                && reads.getOrDefault(System.identityHashCode(entity), 0L)
                        < sections.getLast().number();
    }
}
