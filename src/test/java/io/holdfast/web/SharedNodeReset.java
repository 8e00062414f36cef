package io.holdfast.web;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.test.context.junit.jupiter.SpringExtension;

/** Undoes the faults that a test has injected into the shared node, because any other test may run next. */
final class SharedNodeReset implements AfterEachCallback {

    @Override
    public void afterEach(ExtensionContext context) {
        var node = SpringExtension.getApplicationContext(context);
        node.getBean(InMemoryCoordinationGroup.class).heal();
        node.getBean(CircuitBreakerRegistry.class).getAllCircuitBreakers().forEach(CircuitBreaker::reset);
    }
}
