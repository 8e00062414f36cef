package io.holdfast.cache.coherence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.cluster.NodeMessenger;
import io.holdfast.core.Payload;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CoherenceCallsTest {

    private static final Payload GARBAGE = new Payload(new byte[] {-1});
    private static final Payload REQUEST =
            new CoherenceMessage.MessageCodec().write(new CoherenceMessage.ListClients());

    private final NodeMessenger messenger = mock(NodeMessenger.class);
    private final CoherenceCalls calls = new CoherenceCalls(messenger);

    private CoherenceMessage ask(CompletableFuture<Payload> answer) {
        when(messenger.ask(any(), any(), any())).thenReturn(answer);
        return calls.ask("n2", new CoherenceMessage.ListClients(), Duration.ofMillis(10))
                .join();
    }

    @Test
    void unreachableOrSilentNodeYieldsNoAnswer() {
        assertThat(ask(CompletableFuture.failedFuture(new IOException("refused"))))
                .isNull();
        assertThat(ask(new CompletableFuture<>())).isNull();
    }

    @Test
    void undecodableResponseFailsTheCall() {
        assertThatThrownBy(() -> ask(CompletableFuture.completedFuture(GARBAGE)))
                .hasMessageContaining("unknown message");
    }

    @Test
    void codecErrorOnTheOtherNodeFailsTheCall() {
        var undecodable = calls.answer(GARBAGE, request -> request);
        var unencodable = calls.answer(REQUEST, _ -> new CoherenceMessage.ClientsListed(null));

        assertThatThrownBy(() -> ask(CompletableFuture.completedFuture(undecodable)))
                .hasMessageContaining("n2 cannot decode");
        assertThatThrownBy(() -> ask(CompletableFuture.completedFuture(unencodable)))
                .hasMessageContaining("n2 cannot encode");
    }
}
