package io.holdfast.cache.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.holdfast.cache.CacheLimits;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ValueCompressionTest {

    private static final String TYPE = "text/plain";

    private static byte[] text(int length) {
        return "0123456789abcdef".repeat(length / 16 + 1).substring(0, length).getBytes(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(
            ints = {0, 1, ValueCompression.DEFLATED_BYTES_MIN - 1, ValueCompression.DEFLATED_BYTES_MIN, 100_001, 1 << 20
            })
    void compressedValueRoundTrips(int length) {
        var value = text(length);

        var content = ValueCompression.content(TYPE, value);

        assertThat(content.deflated()).isEqualTo(length >= ValueCompression.DEFLATED_BYTES_MIN);
        assertThat(ValueCompression.plain(content)).isEqualTo(ByteBuffer.wrap(value));
    }

    /** Compressing all of it would take a buffer of most of its size. */
    @Test
    void largeRandomValueIsStoredAsItIsAfterASample() {
        var value = new byte[CacheLimits.VALUE_BYTES_MAX];
        new Random(1).nextBytes(value);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        var unused = ValueCompression.content(TYPE, value);

        long before = threads.getCurrentThreadAllocatedBytes();
        var content = ValueCompression.content(TYPE, value);
        long taken = threads.getCurrentThreadAllocatedBytes() - before;

        assertThat(content.deflated()).isFalse();
        assertThat(taken).isLessThan(value.length / 10);
    }

    @Test
    void largeValueIsCompressedAlthoughItsFirstHalfIsRandom() {
        var value = text(CacheLimits.VALUE_BYTES_MAX);
        var noise = new byte[value.length / 2];
        new Random(1).nextBytes(noise);
        System.arraycopy(noise, 0, value, 0, noise.length);

        assertThat(ValueCompression.content(TYPE, value).deflated()).isTrue();
    }

    /** Thousands of values are read each second, most of them far smaller than the limit. */
    @Test
    void decompressingASmallValueAllocatesLittleMemory() {
        var content = ValueCompression.content(TYPE, text(8_000));
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int unused = ValueCompression.plain(content).remaining();

        long before = threads.getCurrentThreadAllocatedBytes();
        unused += ValueCompression.plain(content).remaining();
        long taken = threads.getCurrentThreadAllocatedBytes() - before;

        assertThat(unused).isPositive();
        assertThat(taken).isLessThan(CacheLimits.VALUE_BYTES_MAX / 20);
    }
}
