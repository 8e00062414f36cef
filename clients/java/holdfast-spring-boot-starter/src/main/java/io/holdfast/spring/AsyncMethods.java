package io.holdfast.spring;

import java.lang.reflect.Method;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;

/** Recognizes methods whose work can continue after they have returned. */
final class AsyncMethods {

    private AsyncMethods() {}

    static boolean hasDeferredResult(Method method) {
        var result = method.getReturnType();
        return Future.class.isAssignableFrom(result)
                || CompletionStage.class.isAssignableFrom(result)
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null
                || KotlinDetector.isSuspendingFunction(method);
    }

    static boolean isIncomplete(Object result) {
        if (result instanceof CompletableFuture<?> stage) {
            return !stage.toCompletableFuture().isDone(); // a minimal stage does not support isDone
        }
        return result instanceof Future<?> future
                ? !future.isDone()
                : result instanceof CompletionStage
                        || ReactiveAdapterRegistry.getSharedInstance().getAdapter(result.getClass()) != null;
    }

    static void awaitCompletion(Future<?> future) throws InterruptedException {
        try {
            future.get();
        } catch (ExecutionException | CancellationException e) {
            // The caller receives the failure through the future.
        }
    }

    static boolean isAnnotated(Method method, Class<?> beanType) {
        return AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(beanType, Async.class);
    }
}
