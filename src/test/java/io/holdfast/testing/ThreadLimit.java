package io.holdfast.testing;

/** Until it is closed, the current thread cannot create another, as if the process had reached its limit. */
public final class ThreadLimit implements AutoCloseable {

    private static final ThreadLocal<Boolean> IS_REACHED = new InheritableThreadLocal<>() {
        @Override
        protected Boolean childValue(Boolean parent) {
            throw new OutOfMemoryError("unable to create native thread");
        }
    };

    public ThreadLimit() {
        IS_REACHED.set(true);
    }

    @Override
    public void close() {
        IS_REACHED.remove();
    }
}
