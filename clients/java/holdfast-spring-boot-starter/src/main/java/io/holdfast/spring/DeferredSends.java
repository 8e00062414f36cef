package io.holdfast.spring;

import io.holdfast.client.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.util.Assert;

/** The messages that one transaction sends to one queue or topic after its commit. */
final class DeferredSends implements TransactionSynchronization {

    private static final Logger LOG = LoggerFactory.getLogger(HoldfastTemplate.class);

    record Target(HoldfastTemplate template, String name, boolean isTopic) {}

    private final Target target;
    private final Consumer<List<Message>> sender;
    private final @Nullable CommitDeadline deadline;
    private final List<Message> messages = new ArrayList<>();
    private final Map<Object, Integer> sizeAtSavepoint = new IdentityHashMap<>();

    private DeferredSends(Target target, Consumer<List<Message>> sender, @Nullable Duration limit) {
        this.target = target;
        this.sender = sender;
        deadline = limit == null ? null : CommitDeadline.current(limit);
    }

    /** @param limit the request limit; null for an application's own template, which may depend on the calling thread */
    static void add(Target target, List<Message> messages, Consumer<List<Message>> sender, @Nullable Duration limit) {
        Assert.state(
                !FinishedTransaction.isJoined(),
                () -> "cannot send to " + target.name() + " after the commit, because the transaction has already"
                        + " completed; in a @TransactionalEventListener, use @Transactional(propagation = REQUIRES_NEW)");
        var sends = Transactions.synchronization(
                DeferredSends.class,
                found -> found.target.equals(target),
                () -> new DeferredSends(target, sender, limit));
        sends.messages.addAll(messages);
    }

    /** Runs after caches are updated and before locks are released, so messages are sent in the order of the commits. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 1;
    }

    @Override
    public void savepoint(Object savepoint) {
        sizeAtSavepoint.put(savepoint, messages.size());
    }

    /** An unknown savepoint was created before the first message. */
    @Override
    public void savepointRollback(Object savepoint) {
        messages.subList(sizeAtSavepoint.getOrDefault(savepoint, 0), messages.size())
                .clear();
    }

    /** Unlike {@code afterCommit}, this is called even if another callback has thrown an exception. */
    @Override
    public void afterCompletion(int status) {
        if (status == STATUS_UNKNOWN) {
            LOG.error(
                    "{} messages were not sent to {}, because the outcome of their transaction is unknown",
                    messages.size(),
                    target.name());
        } else if (status == STATUS_COMMITTED) {
            Runnable send = () -> sender.accept(messages);
            if (deadline == null) {
                CommitDeadline.attempt(send, this::logFailure);
            } else {
                deadline.run(send, this::logFailure);
            }
        }
    }

    private void logFailure(RuntimeException failure) {
        LOG.error(
                "A transaction has committed, but up to {} of its messages were not sent to {}",
                messages.size(),
                target.name(),
                failure);
    }
}
