package io.holdfast.testing;

/** Fails the next creation of a thread by the current one, as if the process had reached its limit. */
public final class ThreadLimit implements AutoCloseable {

    private static final ThreadLocal<Boolean> IS_REACHED = new InheritableThreadLocal<>() {
        @Override
        protected Boolean childValue(Boolean isReached) {
            if (isReached) {
                set(false);
                throw new OutOfMemoryError("unable to create native thread");
            }
            return false;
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
