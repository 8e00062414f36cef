package io.holdfast.raft.membership;

import static io.holdfast.nodes.NodePrimitive.NODES;
import static io.holdfast.raft.membership.MetadataSection.CHUNK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetadataSectionTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, CHUNK_BYTES, CHUNK_BYTES + 1, 2 * CHUNK_BYTES + 7})
    void sectionIsTransferredInBoundedChunksAndOnlyOnce(int length) {
        var source = section(1, length);
        var received = MetadataSection.extend(null, source.chunkAfter(List.of()).orElseThrow());
        int chunks = 1;
        for (; !received.isComplete(); chunks++) {
            received = next(source, received);
        }

        assertThat(received).isEqualTo(source);
        assertThat(chunks).isEqualTo(Math.max(1, Math.ceilDiv(length, CHUNK_BYTES)));
        assertThat(source.chunkAfter(List.of(received.held()))).isEmpty();
    }

    @Test
    void transferRestartsWhenTheSectionChanges() {
        var partial = MetadataSection.extend(
                null, section(1, CHUNK_BYTES + 1).chunkAfter(List.of()).orElseThrow());
        var changed = section(2, CHUNK_BYTES + 1);

        assertThat(next(changed, next(changed, partial))).isEqualTo(changed);
    }

    private static MetadataSection next(MetadataSection source, MetadataSection held) {
        return MetadataSection.extend(
                held, source.chunkAfter(List.of(held.held())).orElseThrow());
    }

    private static MetadataSection section(long seed, int length) {
        var bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return MetadataSection.of(NODES, bytes);
    }
}
