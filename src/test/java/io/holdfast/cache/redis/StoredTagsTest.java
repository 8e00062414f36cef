package io.holdfast.cache.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class StoredTagsTest {

    @Test
    void tagsContainingSpacesRemainDistinct() {
        for (var tags :
                List.of(List.<String>of(), List.of("a"), List.of("a", "b"), List.of("a b"), List.of("a b", "c"))) {
            assertThat(RedisEntry.parted(RedisEntry.joined(tags))).isEqualTo(tags);
        }
        assertThat(RedisEntry.joined(List.of("a", "b"))).isEqualTo("a b");
    }
}
