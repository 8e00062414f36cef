package io.holdfast.session;

import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.SessionBounds;
import io.holdfast.core.SessionId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The commands of the session primitive. Keepalives are not commands: the leader handles them as soft state, outside
 * the log.
 */
public sealed interface SessionCommand extends Command {

    /**
     * Opens a session that ends on request or when its TTL passes without a keepalive.
     *
     * @param lockDelayMillis the default lock-delay: how long a lock stays unavailable to others after the session
     *     lost it
     */
    record OpenSession(
            SessionId opened, String name, long ttlMillis, long lockDelayMillis, Map<String, String> metadata)
            implements SessionCommand {

        public OpenSession {
            SessionBounds.check(name, ttlMillis);
            SessionBounds.checkLockDelay(lockDelayMillis);
            SessionLimits.checkMetadata(metadata);
            metadata = Collections.unmodifiableMap(new TreeMap<>(metadata));
        }

        public OpenSession(SessionId opened, String name, long ttlMillis, Map<String, String> metadata) {
            this(opened, name, ttlMillis, 0, metadata);
        }

        @Override
        public boolean needsRoom() {
            return true;
        }
    }

    /** Ends a session and releases everything it holds. */
    record EndSession(SessionId session) implements SessionCommand {}

    /**
     * Expires a session that has been inactive for a whole TTL. Has no effect if a command of the session was applied
     * after the leader's decision: {@code generation} is the sequence of the session's last command at that time.
     */
    record ExpireSession(SessionId expired, long generation) implements SessionCommand {}

    /**
     * Marks the point of the log at which every replica hashes its whole state. It changes nothing but the sequence.
     *
     * @param restartsHash whether the running hash starts again after this entry, because replicas began it at different
     *     indexes
     */
    record VerifyReplicas(boolean restartsHash) implements SessionCommand, FeatureBound {

        @Override
        public int featureLevel() {
            return FeatureBound.VERIFICATION;
        }
    }

    /**
     * Raises the group's sequence to this value if it is lower. Used when a cluster restores the data of another one:
     * it must not issue fencing tokens or versions that the other cluster has already issued.
     */
    record AdvanceSequence(long sequence) implements SessionCommand {

        public AdvanceSequence {
            if (sequence < 0 || sequence > SessionLimits.SEQUENCE_MAX) {
                throw new IllegalArgumentException(
                        "a sequence can be advanced to at most " + SessionLimits.SEQUENCE_MAX);
            }
        }

        @Override
        public long sequenceMin() {
            return sequence;
        }
    }
}
