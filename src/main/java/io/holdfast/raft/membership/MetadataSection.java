package io.holdfast.raft.membership;

import io.holdfast.core.Payload;
import io.holdfast.core.Primitive;
import io.holdfast.raft.peer.PeerRequest.HeldSection;
import io.holdfast.raft.peer.PeerResponse.SectionChunk;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/**
 * The encoded state of one metadata machine, or the part of it that has been received. Equal states have equal bytes
 * on all voters, so a transfer can continue at any of them.
 */
record MetadataSection(int primitive, int version, String digest, Payload content, boolean isComplete) {

    /** One chunk of each section must fit into a peer message. */
    static final int CHUNK_BYTES = 2 << 20;

    static MetadataSection of(Primitive<?, ?> primitive, byte[] bytes) {
        return new MetadataSection(
                primitive.number(),
                primitive.snapshotVersion(),
                DigestUtils.sha256Hex(bytes),
                new Payload(bytes),
                true);
    }

    /** Returns the section that the chunk begins or continues. */
    static MetadataSection extend(@Nullable MetadataSection held, SectionChunk chunk) {
        var bytes = new ByteArrayOutputStream();
        if (chunk.offset() > 0) {
            bytes.write(Objects.requireNonNull(held).content.bytes(), 0, chunk.offset());
        }
        bytes.writeBytes(chunk.bytes().bytes());
        return new MetadataSection(
                chunk.primitive(), chunk.version(), chunk.digest(), new Payload(bytes.toByteArray()), chunk.isLast());
    }

    HeldSection held() {
        return new HeldSection(primitive, digest, content.bytes().length);
    }

    /** The next chunk for a node that holds these sections; empty if it has all of this one. */
    Optional<SectionChunk> chunkAfter(List<HeldSection> held) {
        if (held.contains(held())) {
            return Optional.empty();
        }
        int from = held.stream()
                .filter(section ->
                        section.primitive() == primitive && section.digest().equals(digest))
                .mapToInt(HeldSection::length)
                .findFirst()
                .orElse(0);
        var bytes = content.bytes();
        int to = Math.min(bytes.length, from + CHUNK_BYTES);
        return Optional.of(new SectionChunk(
                primitive,
                version,
                digest,
                from,
                new Payload(Arrays.copyOfRange(bytes, from, to)),
                to == bytes.length));
    }
}
