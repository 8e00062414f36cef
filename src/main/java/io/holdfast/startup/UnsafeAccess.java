package io.holdfast.startup;

/**
 * Suppresses the JVM's warning about {@code sun.misc.Unsafe}, which Ratis' protobuf library uses. The option {@code
 * --sun-misc-unsafe-memory-access=allow} has no equivalent in a manifest, so the warning is marked as already printed.
 * The option's values {@code debug} and {@code deny} keep their effect.
 */
public final class UnsafeAccess {

    private UnsafeAccess() {}

    public static void suppressWarning() {
        try {
            var markPrinted = Class.forName("sun.misc.Unsafe").getDeclaredMethod("trySetMemoryAccessWarned");
            markPrinted.setAccessible(true);
            markPrinted.invoke(null);
        } catch (ReflectiveOperationException | RuntimeException _) {
            // A JDK without this method prints the warning, which is harmless.
        }
    }
}
