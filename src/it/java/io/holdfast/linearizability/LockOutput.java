package io.holdfast.linearizability;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The results of operations on a lock. */
public sealed interface LockOutput {

    /** The lock is held in the requested mode, after an acquire or a conversion. */
    record Granted(long token, int holdCount) implements LockOutput {}

    /** The lock was not granted: the request was rejected immediately, timed out, or was aborted by a deadlock. */
    record Refused() implements LockOutput {}

    record Released(int holdCount) implements LockOutput {}

    /** The hold that was to be released or converted had been lost. */
    record Lost() implements LockOutput {}

    /** The holders of the lock and the strongest of their modes; a free lock has neither mode nor token. */
    record Seen(@Nullable HoldMode mode, long token, Map<String, Share> holders) implements LockOutput {

        public Seen {
            holders = new TreeMap<>(holders);
        }

        public static Seen free() {
            return new Seen(null, 0, Map.of());
        }

        /** A lock whose holders all have the same mode, with their counts. */
        public static Seen held(HoldMode mode, long token, Map<String, Integer> counts) {
            var holders = new TreeMap<String, Share>();
            counts.forEach((owner, count) -> holders.put(owner, new Share(mode, count)));
            return new Seen(mode, token, holders);
        }
    }

    /** The mode and count of one holder. */
    record Share(HoldMode mode, int count) {}
}
