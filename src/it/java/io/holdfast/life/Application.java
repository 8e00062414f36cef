package io.holdfast.life;

import io.holdfast.linearizability.EntrySpecification.Input;
import io.holdfast.linearizability.EntrySpecification.Output;
import io.holdfast.linearizability.GrantAudit;
import io.holdfast.linearizability.History;
import io.holdfast.linearizability.QueueAudit;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * A program that uses the cluster through the Java client, and records what it sees. Each operation throws if the
 * cluster does not serve it.
 */
public interface Application extends AutoCloseable {

    String CACHE = "prices";
    String CONFIGURATION = "configuration";
    String TOPIC = "orders";
    List<String> SUBSCRIPTIONS = List.of("billing", "shipping");
    Duration VISIBILITY = Duration.ofSeconds(10);

    /** The records of all applications. They span membership changes and restores. */
    record Audits(GrantAudit grants, QueueAudit messages, History<Input, Output> entries, AtomicLong sequence) {}

    record Connection(int client, List<String> urls, SSLContext trust, Supplier<String> key) {}

    void useLock() throws InterruptedException;

    void send(String queue);

    void receive(String queue) throws InterruptedException;

    void useCache();

    /** Publishes a message, and receives it from a temporary subscription. */
    void publish() throws InterruptedException, TimeoutException;

    /** Changes an entry of the configuration, and waits until a watch reports the change. */
    void useWatch() throws InterruptedException, TimeoutException;

    @Override
    void close();
}
