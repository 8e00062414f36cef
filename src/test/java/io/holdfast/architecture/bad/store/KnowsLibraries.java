package io.holdfast.architecture.bad.store;

import org.apache.ratis.protocol.RaftPeerId;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Violation: uses libraries that are reserved for other packages. */
final class KnowsLibraries {

    RaftPeerId peer() {
        return RaftPeerId.valueOf("n1");
    }

    Class<?> redis() {
        return StringRedisTemplate.class;
    }
}
