package io.holdfast.raft.ratis;

import java.util.Arrays;
import java.util.regex.Pattern;
import org.springframework.core.NestedExceptionUtils;

/**
 * The thread group of a Ratis server, which notices if a change of role could not start its threads. Ratis does not retry
 * such a start, and its next change of role waits for ever for the missing thread to end. Only a restart repairs that.
 */
public final class RoleThreads extends ThreadGroup {

    /** Elsewhere, a missing thread fails only one request. */
    private static final Pattern ROLE_CLASSES = Pattern.compile(
            "org\\.apache\\.ratis\\.server\\.impl\\.(RoleInfo|LeaderElection|LeaderStateImpl|TransferLeadership)");

    private volatile boolean hasFailed;

    public RoleThreads() {
        super("ratis");
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        inspect(failure);
        super.uncaughtException(thread, failure);
    }

    /** Inspects the failure of a call into Ratis. */
    void inspect(Throwable failure) {
        if (NestedExceptionUtils.getMostSpecificCause(failure) instanceof OutOfMemoryError error
                && String.valueOf(error.getMessage()).contains("native thread")
                && Arrays.stream(error.getStackTrace())
                        .map(StackTraceElement::getClassName)
                        .anyMatch(ROLE_CLASSES.asPredicate())) {
            hasFailed = true;
        }
    }

    boolean hasFailed() {
        return hasFailed;
    }
}
