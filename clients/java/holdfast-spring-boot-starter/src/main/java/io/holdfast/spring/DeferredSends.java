package io.holdfast.spring;

import io.holdfast.client.Message;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.support.TransactionSynchronization;

/** The messages that one transaction sends to one queue after its commit. */
final class DeferredSends implements TransactionSynchronization {

    private static final Logger LOG = LoggerFactory.getLogger(HoldfastTemplate.class);

    private final HoldfastTemplate template;
    private final String queue;
    private final List<Message> messages = new ArrayList<>();
    private final Map<Object, Integer> sizeAtSavepoint = new IdentityHashMap<>();

    private DeferredSends(HoldfastTemplate template, String queue) {
        this.template = template;
        this.queue = queue;
    }

    static void add(HoldfastTemplate template, String queue, List<Message> messages) {
        var sends = Transactions.synchronization(
                DeferredSends.class,
                found -> found.template.equals(template) && found.queue.equals(queue),
                () -> new DeferredSends(template, queue));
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
                    queue);
        } else if (status == STATUS_COMMITTED) {
            try {
                template.sendAll(queue, messages);
            } catch (RuntimeException e) {
                LOG.error(
                        "A transaction has committed, but up to {} of its messages were not sent to {}",
                        messages.size(),
                        queue,
                        e);
            }
        }
    }
}
