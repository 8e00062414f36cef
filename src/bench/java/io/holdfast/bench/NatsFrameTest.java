package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class NatsFrameTest {

    @Test
    void publishCommandIncludesThePayloadLength() {
        assertThat(NatsFrame.publication("q", "in", "abc")).isEqualTo(ascii("PUB q in 3\r\nabc\r\n"));
        assertThat(NatsFrame.publication("q", "", "")).isEqualTo(ascii("PUB q 0\r\n\r\n"));
    }

    @Test
    void messagesAreReadByTheirLengthBetweenOtherLines() throws IOException {
        var in = input("MSG in 1 4\r\na\r\nb\r\nPING\r\nMSG q 1 $JS.ACK.7 1024\r\n" + MessageBody.of(-5) + "\r\n");

        assertThat(NatsFrame.read(in).payload()).isEqualTo(ascii("a\r\nb"));
        assertThat(NatsFrame.read(in).isMessage()).isFalse();
        var delivery = NatsFrame.read(in);
        assertThat(delivery.replyTo()).isEqualTo("$JS.ACK.7");
        assertThat(MessageBody.stampOf(delivery.payload())).isEqualTo(-5);
    }

    @Test
    void errorsStatusesAndTruncatedMessagesFail() {
        assertThatThrownBy(() -> NatsFrame.read(input("-ERR 'Slow'\r\n"))).hasMessageContaining("Slow");
        assertThatThrownBy(() -> NatsFrame.read(input("HMSG in 1 16 16\r\nNATS/1.0 503\r\n\r\n\r\n")))
                .hasMessageContaining("503");
        assertThatThrownBy(() -> NatsFrame.read(input("MSG in 1 4\r\nab"))).isInstanceOf(EOFException.class);
    }

    private static InputStream input(String text) {
        return new ByteArrayInputStream(ascii(text));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
