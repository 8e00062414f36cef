package com.example;

import io.holdfast.client.Content;
import io.holdfast.client.Holdfast;
import io.holdfast.client.HoldfastLock;
import io.holdfast.client.Message;
import io.holdfast.client.QueueSettings;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.spring.CacheCodec;
import io.holdfast.spring.HoldfastConnectionDetails;
import io.holdfast.spring.HoldfastTemplate;
import io.holdfast.spring.QueueDeclaration;
import io.holdfast.spring.QueueListener;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.cache.CacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** An application of the latest release with its own implementations of the starter's interfaces. */
public class ReleasedProgram implements Callable<String> {

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final HoldfastTemplate template;
    private final CacheManager caches;

    ReleasedProgram(HoldfastTemplate template, CacheManager caches) {
        this.template = template;
        this.caches = caches;
    }

    @QueueListener("released")
    void receive(String body, ReceivedMessage message) {
        var lock = template.lock("released");
        lock.lock();
        try {
            caches.getCache("released").put(message.id(), body);
        } finally {
            lock.unlock();
        }
        received.add(message.id());
    }

    /** Returns the body of the next message, as read from the cache. */
    @Override
    public String call() throws InterruptedException {
        return caches.getCache("released").get(received.poll(2, TimeUnit.MINUTES), String.class);
    }

    @Bean
    static QueueDeclaration queue() {
        return new QueueDeclaration("released", QueueSettings.defaults());
    }

    @Bean
    static HoldfastConnectionDetails connection(Environment environment, ObjectProvider<SslBundles> bundles)
            throws IOException {
        var keyFile = environment.getProperty("holdfast.client.key-file");
        var bundle = environment.getProperty("holdfast.client.ssl-bundle");
        return new Connection(
                List.of(environment.getProperty("holdfast.client.nodes")),
                keyFile == null ? null : Files.readString(Path.of(keyFile)),
                bundle == null ? null : bundles.getObject().getBundle(bundle));
    }

    @Bean
    static HoldfastTemplate template(Holdfast client) {
        return new TextTemplate(client);
    }

    @Bean
    static CacheCodec codec() {
        return new TextCodec();
    }

    record Connection(List<String> nodes, String key, SslBundle sslBundle) implements HoldfastConnectionDetails {}

    record TextCodec() implements CacheCodec {

        @Override
        public byte[] encode(Object value) {
            return value.toString().getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public Object decode(byte[] bytes) {
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    record TextTemplate(Holdfast client) implements HoldfastTemplate {

        @Override
        public String send(String queue, Object body) {
            return client.queue(queue).send(message(body));
        }

        @Override
        public List<String> sendAll(String queue, Collection<?> bodies) {
            return client.queue(queue)
                    .sendAll(bodies.stream().map(this::message).toList());
        }

        @Override
        public Message message(Object body) {
            return body instanceof Message message ? message : Message.of(Content.text(body.toString()));
        }

        @Override
        public HoldfastLock lock(String name) {
            return client.locks().lock(name);
        }
    }
}
