package io.holdfast.cache.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class PrefixWatchTest {

    @Test
    void requestNeverGetsAReadThatBeganBeforeIt() throws Exception {
        var began = new Semaphore(0);
        var results = new LinkedBlockingQueue<PrefixView>();
        var watch = new PrefixWatch(() -> {
            began.release();
            return results.take();
        });
        var older = new PrefixView(1, List.of(), Long.MAX_VALUE);
        var newer = new PrefixView(2, List.of(), Long.MAX_VALUE);
        var first = watch.join(null);
        var loop = new FutureTask<Void>(() -> {
            watch.run(watch::isIdle);
            return null;
        });
        Thread.startVirtualThread(loop);

        began.acquire();
        var second = watch.join(null);
        results.addAll(List.of(older, newer));

        assertThat(first.get()).isSameAs(older);
        assertThat(second.get()).isSameAs(newer);
        loop.get();
    }

    @Test
    void keyMatchesExactlyItsPrefixes() {
        var random = new SplittableRandom(1);
        Supplier<String> text =
                () -> Integer.toString(random.nextInt(1, 243), 3).substring(1);
        for (int round = 0; round < 200; round++) {
            var prefixes = new TreeMap<String, String>();
            Stream.generate(text).limit(40).forEach(prefix -> prefixes.put(prefix, prefix));
            var key = text.get();

            assertThat(PrefixWatches.matching(prefixes, key))
                    .isEqualTo(prefixes.descendingKeySet().stream()
                            .filter(key::startsWith)
                            .toList());
        }
    }
}
