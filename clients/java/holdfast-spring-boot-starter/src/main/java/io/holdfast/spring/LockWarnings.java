package io.holdfast.spring;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the warnings about risky uses of locks. */
final class LockWarnings {

    static final Logger LOG = LoggerFactory.getLogger(WithLock.class);

    static final String OPEN_IN_VIEW = "With open-in-view, a request keeps its database connection while it waits for"
            + " a lock, so waiters can exhaust the pool and block the holder; set spring.jpa.open-in-view=false";

    private static final Set<List<String>> LOGGED = ConcurrentHashMap.newKeySet();

    private LockWarnings() {}

    /** Warns if a result represents work that may outlast the lock. It is not refused, since that can be intended. */
    static void checkResult(@Nullable Object result, Object source, String lock) {
        if (result != null && AsyncMethods.isIncomplete(result)) {
            once(
                    source.toString(),
                    "The lock {} does not cover the remaining work of the {} that {} returned;"
                            + " call join() or block() under the lock",
                    lock,
                    result.getClass().getSimpleName(),
                    source);
        }
    }

    /** Runs a check whose only effect is a warning, so that its failure must not affect the application. */
    static void inspect(Runnable check) {
        try {
            check.run();
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("A check for lost updates failed", e);
        }
    }

    /** Logs a warning once for each subject, which must come from a bounded set such as the names of classes. */
    static void once(String subject, String format, Object... arguments) {
        if (LOGGED.add(List.of(subject, format))) {
            LOG.warn(format, arguments);
        }
    }
}
