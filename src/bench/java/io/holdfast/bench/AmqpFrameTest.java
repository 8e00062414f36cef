package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AmqpFrameTest {

    private static final int ACK = 0x003C_0050;
    private static final int NACK = 0x003C_0078;

    @Test
    void fieldsAreWrittenWithTheirLengths() {
        var out = new ByteArrayOutputStream();
        var table = new AmqpFrame.Fields().longText("b");

        AmqpFrame.method(ACK).shortText("a").table(table).as(AmqpFrame.METHOD).appendTo(out, 2);

        assertThat(out.toByteArray()).isEqualTo(bytes("01 0002 0000000f 003c0050 0161 00000005 0000000162 ce"));
    }

    @Test
    void aMethodIsReadWithItsArguments() throws IOException {
        assertThat(read("01 0001 00000008 003c0050 00000007 ce")
                        .argumentsOf(ACK)
                        .getInt())
                .isEqualTo(7);
    }

    @Test
    void brokenFramesAreRefused() {
        assertThatThrownBy(() -> read("03 0001 00000002 61")).hasMessageContaining("without its end");
        assertThatThrownBy(() -> read("03 0001 7fffffff")).hasMessageContaining("2147483647 bytes");
    }

    @Test
    void confirmCoversOneOrAllEarlierMessagesAndNackCoversNone() throws IOException {
        var unconfirmed = new HashSet<>(Set.of(1L, 2L, 3L, 4L));

        RabbitMqClient.confirm(answer(ACK, 4, 0), unconfirmed);
        RabbitMqClient.confirm(answer(ACK, 2, 1), unconfirmed);

        assertThatThrownBy(() -> RabbitMqClient.confirm(answer(NACK, 3, 0), unconfirmed))
                .hasMessageContaining("got 003c0078");
        assertThat(unconfirmed).containsExactly(3L);
    }

    private static AmqpFrame answer(int method, long tag, int multiple) {
        return AmqpFrame.method(method).number(8, tag).number(1, multiple).as(AmqpFrame.METHOD);
    }

    private static AmqpFrame read(String hex) throws IOException {
        return AmqpFrame.read(new DataInputStream(new ByteArrayInputStream(bytes(hex))));
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex.replace(" ", ""));
    }
}
