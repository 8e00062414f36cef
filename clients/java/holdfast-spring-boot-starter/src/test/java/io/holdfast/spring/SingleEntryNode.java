package io.holdfast.spring;

import io.holdfast.client.FakeNode;
import io.holdfast.client.FakeNode.Answer;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** A fake node that stores the entry {@code ann} of the cache {@code billing-users}. */
final class SingleEntryNode {

    static final String CACHE = "/api/v1/caches/billing-users";
    static final String ENTRY = CACHE + "/entries/ann";

    final AtomicReference<byte[]> stored = new AtomicReference<>();
    final FakeNode node;

    SingleEntryNode() throws IOException {
        node = new FakeNode();
        node.on("GET " + ENTRY, call -> stored.get() == null ? missing() : found());
        node.on("PUT " + ENTRY, call -> {
            boolean refused = !call.header("If-None-Match").isEmpty() && stored.get() != null;
            if (!refused) {
                stored.set(call.body());
            }
            return refused ? Answer.problem(412, "version-differs") : found();
        });
        node.on("DELETE " + ENTRY, call -> {
            stored.set(null);
            return null;
        });
    }

    private static Answer missing() {
        return Answer.problem(404, "entry-unknown").with("Fill-Lease", "3.2.f; ttl=10");
    }

    Answer found() {
        return new Answer(200, Map.of("Content-Type", "application/json", "ETag", "\"13\""), stored.get(), 0);
    }
}
