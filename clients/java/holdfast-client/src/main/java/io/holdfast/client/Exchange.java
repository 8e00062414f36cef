package io.holdfast.client;

import java.net.URI;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * Collects the response to one HTTP request. The JDK's timeout covers only the headers, so this subscriber reports
 * completion to the JDK at once and lets the caller wait for the body with a timeout of its own.
 */
final class Exchange implements BodySubscriber<Void> {

    final URI node;
    final boolean isLongPoll;
    final CompletableFuture<Reply> reply = new CompletableFuture<>();
    private final BodySubscriber<byte[]> bytes = BodySubscribers.ofByteArray();
    private volatile Flow.Subscription subscription;

    Exchange(URI node, boolean isLongPoll) {
        this.node = node;
        this.isLongPoll = isLongPoll;
    }

    BodySubscriber<Void> onHeaders(ResponseInfo response) {
        bytes.getBody()
                .thenAccept(body -> reply.complete(new Reply(node, response.statusCode(), response.headers(), body)));
        return this;
    }

    /** Fails the exchange and stops reading the body. Has no effect if the response is complete. */
    void abort(String reason) {
        if (!reply.isDone() && reply.completeExceptionally(new HttpTimeoutException(reason)) && subscription != null) {
            subscription.cancel();
        }
    }

    @Override
    public CompletionStage<Void> getBody() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
        this.subscription = subscription;
        if (reply.isDone()) {
            subscription.cancel();
        } else {
            bytes.onSubscribe(subscription);
        }
    }

    @Override
    public void onNext(List<ByteBuffer> part) {
        bytes.onNext(part);
    }

    @Override
    public void onError(Throwable problem) {
        reply.completeExceptionally(problem);
    }

    @Override
    public void onComplete() {
        bytes.onComplete();
    }
}
