package io.holdfast.startup;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringBootExceptionReporter;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Logs a failure that an operator can fix as one line instead of a stack trace. Other failures are left to Spring
 * Boot.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class StartFailureReporter implements SpringBootExceptionReporter {

    private static final Logger LOG = LoggerFactory.getLogger(StartFailureReporter.class);

    @Override
    public boolean reportException(Throwable failure) {
        var known = StartFailure.of(failure);
        if (known == null) {
            return false;
        }
        LOG.error("{}; this node is stopping with exit code {}", known.message(), known.exitCode());
        LOG.debug("stack trace of the startup failure", failure);
        return true;
    }
}
