package io.holdfast.workload;

import io.holdfast.fixture.ClientSources;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A program that holds one lock through the Java client. */
public interface LockHolder extends AutoCloseable {

    String LOCK = "ledger";

    /** Compiles the program into the directory, and starts it with these node addresses. */
    static LockHolder start(Path classes, List<String> urls, Duration sessionTtl)
            throws IOException, ReflectiveOperationException {
        return ClientSources.load("io.holdfast.workload.JavaLockHolder", classes)
                .asSubclass(LockHolder.class)
                .getConstructor(List.class, Duration.class)
                .newInstance(urls, sessionTtl);
    }

    /** Whether the client still holds the lock. Once this is false, it stays false. */
    boolean isHeld();

    long token();

    /** Acquires and releases another lock in the same session, and returns whether the cluster served that. */
    boolean reachesCluster();

    @Override
    void close();
}
