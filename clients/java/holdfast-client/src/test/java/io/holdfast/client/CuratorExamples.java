package io.holdfast.client;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** The examples of docs/guides/from-curator.md. */
final class CuratorExamples {

    private CuratorExamples() {}

    static SharedCache create(Holdfast holdfast) {
        SharedCache config = holdfast.cache("config");
        config.createIfMissing(CacheSettings.defaults().eviction(CacheSettings.Eviction.NONE));
        return config;
    }

    static Watch configuration(SharedCache config, AtomicReference<Map<String, CacheEntry>> settings) {
        Watch watch = config.watch("{billing}/", settings::set);
        config.put("{billing}/currency", Content.text("EUR"));
        return watch;
    }

    static long counter(SharedCache config) {
        long invoice = config.increment("counters/invoices", 1);
        return invoice;
    }

    static boolean barrier(SharedCache config, String run, String worker, int parties) throws InterruptedException {
        var complete = new CountDownLatch(1);
        String barrier = "barriers/{" + run + "}/";
        config.put(
                barrier + worker,
                Content.text("arrived"),
                EntryOptions.defaults().ttl(Duration.ofDays(1)));
        Watch watch = config.watch(barrier, arrived -> {
            if (arrived.size() >= parties) {
                complete.countDown();
            }
        });
        try (watch) {
            return complete.await(10, TimeUnit.MINUTES);
        }
    }
}
