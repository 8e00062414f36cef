package io.holdfast.security.apikey.web;

import io.holdfast.security.apikey.ApiKeyId;
import io.holdfast.web.RandomIds;
import java.nio.ByteBuffer;
import org.springframework.stereotype.Component;

/** Generates random API keys. */
@Component
final class ApiKeyGenerator {

    private final RandomIds randomIds;

    ApiKeyGenerator(RandomIds randomIds) {
        this.randomIds = randomIds;
    }

    BearerKey generate() {
        var id = new ApiKeyId(ByteBuffer.wrap(randomIds.bytes(Long.BYTES)).getLong());
        return BearerKey.of(id, randomIds.bytes(BearerKey.SECRET_BYTES));
    }
}
