package io.holdfast.client;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HoldfastBuilderTest {

    private static void assertRejected(String expected, Executable call) {
        var message = assertThrows(IllegalArgumentException.class, call).getMessage();
        assertTrue(message.contains(expected), message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost:8081",
                "127.0.0.1:8081",
                "ftp://a:1",
                "http://a:1/api/v1",
                "http://",
                "a b",
                "http://a:80811"
            })
    void invalidAddressIsRejectedWithTheExpectedForm(String address) {
        assertRejected(
                address + "\" must have the form", () -> Holdfast.builder().nodes(address));
    }

    @Test
    void invalidOptionIsRejectedWithItsCause() {
        var builder = Holdfast.builder();
        assertRejected("underscore", () -> builder.nodes("http://holdfast_1:8080"));
        assertRejected("sessionTtl", () -> builder.sessionTtl(Duration.ofSeconds(1)));
        assertRejected("lockDelay", () -> builder.lockDelay(Duration.ofMinutes(2)));
        assertRejected("cacheRequestLimit", () -> builder.cacheRequestLimit(Duration.ZERO));
        assertRejected("at least one node", builder::build);
    }
}
