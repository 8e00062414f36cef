package io.holdfast.web.json;

import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestMemory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.SerializableString;
import tools.jackson.core.sym.PropertyNameMatcher;
import tools.jackson.core.util.JsonParserDelegate;

/**
 * Reserves memory for the objects that are made from JSON, while it is parsed. They can take fifty times the size of the
 * text. The tokens of an {@link OpaqueJson} value do not become objects, and are not counted.
 */
final class MeteredParser extends JsonParserDelegate {

    /** The heap for one token in a tree, such as a short string or half of an empty object. */
    private static final int TOKEN_BYTES = 80;

    /** The heap for one member of a wide object, while duplicates are detected or the members are sorted. */
    private static final int MEMBER_BYTES = 200;

    /** Reservations are made for this many tokens or members at a time, so most requests need none. */
    private static final int STEP = 128;

    private final RequestMemory memory;
    private final int tokensMax;
    private int tokens;
    private int widest;
    private long reservedBytes;

    MeteredParser(JsonParser parser, RequestMemory memory, int tokensMax) {
        super(parser);
        this.memory = memory;
        this.tokensMax = tokensMax;
    }

    long reservedBytes() {
        return reservedBytes;
    }

    private void reserve(long bytes) {
        memory.reserve(bytes);
        reservedBytes += bytes;
    }

    private void count() {
        if (++tokens > tokensMax) {
            throw ProblemException.badRequest("the body has more fields and elements than any request can have;"
                    + " send fewer items at a time, within the limit of this operation");
        }
        if (tokens % STEP == 0) {
            reserve(STEP * TOKEN_BYTES);
        }
    }

    /** Advances without counting the token. */
    JsonToken nextOpaqueToken() {
        var token = delegate.nextToken();
        if (token == JsonToken.PROPERTY_NAME && streamReadContext().getEntryCount() >= widest + STEP) {
            widest += STEP;
            reserve(STEP * MEMBER_BYTES);
        }
        return token;
    }

    @Override
    public @Nullable JsonToken nextToken() {
        count();
        return super.nextToken();
    }

    @Override
    public @Nullable JsonToken nextValue() {
        count();
        return super.nextValue();
    }

    @Override
    public @Nullable String nextName() {
        count();
        return super.nextName();
    }

    @Override
    public boolean nextName(SerializableString name) {
        count();
        return super.nextName(name);
    }

    @Override
    public int nextNameMatch(PropertyNameMatcher matcher) {
        count();
        return super.nextNameMatch(matcher);
    }
}
