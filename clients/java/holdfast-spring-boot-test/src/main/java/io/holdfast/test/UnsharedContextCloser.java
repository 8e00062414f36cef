package io.holdfast.test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.support.AbstractTestExecutionListener;

/**
 * Closes the contexts of a test class after its last nested class. No other class can reuse them, but Spring would keep
 * them open, with their threads and database connections.
 */
final class UnsharedContextCloser extends AbstractTestExecutionListener {

    /** The finished classes, by their outermost class. Each class has its own instance of this listener. */
    private static final Map<Class<?>, List<TestContext>> FINISHED = new ConcurrentHashMap<>();

    /** The first listener is the last after a class, when no other needs the context any more. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterTestClass(TestContext test) {
        var owner = HoldfastContextCustomizerFactory.ownerOf(test.getTestClass());
        var annotation =
                TestContextAnnotationUtils.findMergedAnnotation(test.getTestClass(), AutoConfigureHoldfast.class);
        if (annotation != null && !annotation.shareContext()) {
            FINISHED.computeIfAbsent(owner, first -> new CopyOnWriteArrayList<>())
                    .add(test);
        }
        var finished = owner.equals(test.getTestClass()) ? FINISHED.remove(owner) : null;
        if (finished != null) {
            finished.forEach(each -> each.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE));
        }
    }
}
