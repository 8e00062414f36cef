package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.Assert;
import org.springframework.util.function.SingletonSupplier;

/**
 * Creates the auto-configured clients, and closes them after the beans and executors that may use them. It supplies them
 * to the test support, because not all of them are beans.
 */
final class ClientFactory implements ApplicationListener<ContextClosedEvent>, DisposableBean, Supplier<List<Holdfast>> {

    static final String BEAN_NAME = "holdfastClientFactory";

    static final Duration SESSION_TTL_MAX = Duration.ofHours(1);

    private final ConfigurableListableBeanFactory beans;
    private final HoldfastClientProperties properties;
    private final String sessionName;
    private final List<Holdfast> clients = new CopyOnWriteArrayList<>();
    private final Supplier<Holdfast> shedLockClient = SingletonSupplier.of(() -> create(SESSION_TTL_MAX));

    ClientFactory(ConfigurableListableBeanFactory beans, HoldfastClientProperties properties, String applicationName) {
        this.beans = beans;
        this.properties = properties;
        var name = properties.session().name();
        sessionName = name == null ? applicationName : name;
    }

    /** Returns the client for locks that must outlast the regular session. */
    Holdfast shedLockClient() {
        return shedLockClient.get();
    }

    boolean hasCreated(Holdfast client) {
        return clients.contains(client);
    }

    @Override
    public List<Holdfast> get() {
        return List.copyOf(clients);
    }

    Holdfast create(Duration sessionTtl) {
        var connection = beans.getBean(HoldfastConnectionDetails.class);
        var builder = Holdfast.builder().key(connection.key()).lockObserver(HeldLock.observer());
        apply("key-file", connection.keyFile(), builder::keyFile);
        apply("nodes", connection.nodes(), nodes -> {
            Assert.notEmpty(
                    nodes, "list the nodes of the cluster, such as http://127.0.0.1:8081,http://127.0.0.1:8082");
            builder.nodes(nodes.toArray(String[]::new));
        });
        apply("request-limit", properties.requestLimit(), builder::requestLimit);
        apply("cache-request-limit", properties.cacheRequestLimit(), builder::cacheRequestLimit);
        apply("local-copy-bytes", properties.localCopyBytes(), size -> builder.localCopyBytes(size.toBytes()));
        apply("session.name", sessionName, builder::sessionName);
        apply("session.ttl", sessionTtl, builder::sessionTtl);
        apply("session.lock-delay", properties.session().lockDelay(), builder::lockDelay);
        beans.getBeanProvider(ObservationRegistry.class)
                .ifUnique(registry -> builder.sendInterceptor(new SendObservations(registry)));
        var sslBundle = connection.sslBundle();
        if (sslBundle != null) {
            var tls = new AtomicReference<>(sslBundle.createSslContext());
            connection.onSslBundleUpdate(updated -> tls.set(updated.createSslContext()));
            builder.tls(tls::get);
        }
        var client = builder.build();
        clients.add(client);
        return client;
    }

    private static <T> void apply(String property, T value, Consumer<T> setter) {
        try {
            if (value != null) {
                setter.accept(value);
            }
        } catch (IllegalArgumentException e) {
            throw new InvalidConfigurationPropertyValueException("holdfast.client." + property, value, e.getMessage());
        }
    }

    /**
     * Orders the destruction of beans: executors, which may wait for their tasks, then clients, then the source of the
     * connection, which may be a test server. Declaring these dependencies at startup could create cycles.
     */
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        for (var executor : namesOf(Executor.class, TaskScheduler.class)) {
            namesOf(Holdfast.class, ClientFactory.class)
                    .forEach(client -> beans.registerDependentBean(client, executor));
        }
        namesOf(HoldfastConnectionDetails.class).forEach(source -> beans.registerDependentBean(source, BEAN_NAME));
    }

    private List<String> namesOf(Class<?>... types) {
        return Stream.of(types)
                .flatMap(type -> Stream.of(beans.getBeanNamesForType(type, false, false)))
                .toList();
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    /** Closes the clients in reverse order of creation, because a running ShedLock job may use the main client. */
    @Override
    public void destroy() {
        long deadline = System.nanoTime() + properties.shutdownTimeout().toNanos();
        for (int index = clients.size() - 1; index >= 0; index--) {
            clients.get(index).close(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
        }
    }
}
