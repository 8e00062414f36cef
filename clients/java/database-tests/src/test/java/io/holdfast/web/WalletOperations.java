package io.holdfast.web;

import io.holdfast.spring.WithLock;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

/** Combines locks with the advice of other libraries, each at its default order. */
@Component
@EnableAsync
@EnableCaching
@EnableRetry
@EnableSchedulerLock(defaultLockAtMostFor = "10m")
class WalletOperations {

    private final Wallets wallets;

    WalletOperations(Wallets wallets) {
        this.wallets = wallets;
    }

    @WithLock(value = "'wallets/' + #id", waitFor = "2m")
    @Transactional
    public void add(long id) {
        wallets.findById(id).orElseThrow().cents++;
    }

    @WithLock(value = "{'wallets/' + #from, 'wallets/' + #to}", waitFor = "2m")
    @Transactional
    public void transfer(long from, long to, long cents) {
        wallets.findById(from).orElseThrow().cents -= cents;
        wallets.findById(to).orElseThrow().cents += cents;
    }

    @Cacheable("cents")
    public long cents(long id) {
        return wallets.findById(id).orElseThrow().cents;
    }

    @CacheEvict("cents")
    @Transactional
    public void deposit(long id) {
        wallets.findById(id).orElseThrow().cents++;
    }

    @Retryable(backoff = @Backoff(1))
    @WithLock("#name")
    @Transactional
    public void retry(String name, Runnable work) {
        work.run();
    }

    @SchedulerLock(name = "wallet-job")
    @WithLock(value = "'wallet-fence'", waitFor = "0s")
    @Transactional
    public void job(Runnable work) {
        work.run();
    }

    @Async
    @WithLock("#name")
    public CompletableFuture<Boolean> async(String name, CompletableFuture<Boolean> result) {
        return result;
    }
}
