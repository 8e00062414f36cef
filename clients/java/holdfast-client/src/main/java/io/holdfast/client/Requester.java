package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Sends requests to queues, and waits for their {@linkplain ReceivedMessage#reply replies}. It is thread-safe and owns
 * a temporary queue, so create one for the process, not for each request.
 */
public final class Requester implements AutoCloseable {

    private static final Duration POLL = Duration.ofSeconds(20);

    private final TemporaryQueue replies;
    private final BackgroundLoop loop;
    private final CountDownLatch firstRequest = new CountDownLatch(1);
    private final Map<String, CompletableFuture<ReceivedMessage>> pending = new ConcurrentHashMap<>();
    private List<ReceivedMessage> received = List.of();

    Requester(TemporaryQueue replies, BackgroundTasks background) {
        this.replies = replies;
        replies.onGap(this::abandonRequests);
        loop = new BackgroundLoop("receiver of replies", this::dispatch);
        background.start(loop);
    }

    /**
     * Sends a message with the attributes {@code reply-to} and {@code correlation-id}, and returns the first reply, which
     * is acknowledged automatically. A request may still be processed after an exception; {@link Message#ttl} limits that.
     *
     * @param timeout how long to wait for the reply once the request has been sent
     * @throws TimeoutException if no reply arrives in time
     * @throws OutcomeUnknownException also if the queue for the reply was lost or closed
     */
    public ReceivedMessage request(MessageQueue queue, Message message, Duration timeout)
            throws InterruptedException, TimeoutException {
        long nanos = TimeUnit.NANOSECONDS.convert(timeout);
        var address = replies.address();
        firstRequest.countDown();
        var id = UUID.randomUUID().toString();
        var reply = new CompletableFuture<ReceivedMessage>();
        pending.put(id, reply);
        try {
            queue.send(message.attribute(Message.REPLY_TO, address).attribute(Message.CORRELATION_ID, id));
            return reply.get(nanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new TimeoutException(
                    "no consumer of " + queue.name() + " replied within " + Request.duration(timeout));
        } catch (CancellationException | ExecutionException e) {
            throw new OutcomeUnknownException(
                    "the queue " + address + " was lost or closed before the reply arrived", e);
        } finally {
            pending.remove(id);
        }
    }

    private void dispatch() throws InterruptedException {
        try {
            firstRequest.await();
            received = replies.acknowledgeAndReceive(received, MessageQueue.BATCH_MAX, POLL);
        } catch (InterruptedException | ClientClosedException e) {
            abandonRequests();
            throw e;
        }
        for (var message : received) {
            var reply = pending.get(message.attribute(Message.CORRELATION_ID));
            if (reply != null) {
                reply.complete(message);
            }
        }
    }

    private void abandonRequests() {
        pending.values().forEach(reply -> reply.cancel(false));
    }

    /** Deletes the temporary queue. Requests that still wait fail. */
    @Override
    public void close() {
        loop.stopAndJoin();
        replies.close();
        abandonRequests();
    }
}
