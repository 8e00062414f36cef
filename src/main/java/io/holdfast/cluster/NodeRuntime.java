package io.holdfast.cluster;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * The resources that a node takes from its process. Nodes that share a JVM each get their own.
 *
 * @param clock the wall clock
 * @param heapBytes the memory budget, from which the limits of the state, the log and the requests derive
 * @param sockets creates an unconnected socket for a connection to another node
 * @param exit ends the node with an exit code; it may or may not return
 */
public record NodeRuntime(InstantSource clock, long heapBytes, Supplier<Socket> sockets, IntConsumer exit) {

    /** The runtime of a node that has the process to itself. */
    public static final NodeRuntime PROCESS = new NodeRuntime(
            InstantSource.system(),
            Runtime.getRuntime().maxMemory(),
            () -> new Socket(Proxy.NO_PROXY),
            NodeRuntime::exitProcess);

    /** If closing the application takes longer than this, the process is halted. */
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

    private static void exitProcess(int code) {
        try {
            Thread.ofPlatform().daemon().start(() -> haltAfterTimeout(code));
        } catch (OutOfMemoryError _) {
            // The process has reached its limit of threads, so the shutdown hooks could not run either.
            halt(code);
        }
        System.exit(code);
    }

    private static void haltAfterTimeout(int code) {
        try {
            Thread.sleep(EXIT_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        halt(code);
    }

    /**
     * Ends the process at once. {@link Runtime#halt} writes a class archive if one is due, and runs the destructors of
     * RocksDB, which wait for its threads, and so for a hung disk.
     */
    @SuppressWarnings("restricted")
    public static void halt(int code) {
        try {
            var linker = Linker.nativeLinker();
            linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("_exit"),
                            FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT))
                    .invokeExact(code);
        } catch (Throwable _) {
            Runtime.getRuntime().halt(code);
        }
    }
}
