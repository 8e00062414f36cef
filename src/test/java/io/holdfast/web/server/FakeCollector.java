package io.holdfast.web.server;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/** An OTLP collector on loopback. It decodes spans by the field numbers of the protocol's trace.proto. */
final class FakeCollector implements AutoCloseable {

    static final String AUTHORIZATION = "Basic YTpiYw==";

    record Span(
            String trace,
            String id,
            String parent,
            String name,
            long nanos,
            boolean failed,
            Map<String, String> attributes) {}

    private final List<Span> spans = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    FakeCollector() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v1/traces", this::receive);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    List<Span> spans() {
        return spans;
    }

    Span await(String trace, String name) {
        Predicate<Span> wanted =
                span -> span.trace().equals(trace) && span.name().equals(name);
        Eventually.until(() -> spans.stream().anyMatch(wanted), () -> "no span " + name + " in " + spans);
        return spans.stream().filter(wanted).findFirst().orElseThrow();
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!AUTHORIZATION.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                exchange.sendResponseHeaders(401, -1);
                return;
            }
            for (var resource : messages(UnknownFieldSet.parseFrom(exchange.getRequestBody()), 1)) {
                for (var scope : messages(resource, 2)) {
                    for (var span : messages(scope, 2)) {
                        spans.add(decode(span));
                    }
                }
            }
            exchange.sendResponseHeaders(200, -1);
        }
    }

    private static Span decode(UnknownFieldSet span) throws IOException {
        var attributes = new TreeMap<String, String>();
        for (var attribute : messages(span, 9)) {
            var value = messages(attribute, 2).getFirst();
            attributes.put(
                    bytes(attribute, 1).toStringUtf8(),
                    value.hasField(3)
                            ? value.getField(3).getVarintList().getFirst().toString()
                            : bytes(value, 1).toStringUtf8());
        }
        long nanos = span.getField(8).getFixed64List().getFirst()
                - span.getField(7).getFixed64List().getFirst();
        boolean failed = messages(span, 15).stream()
                .anyMatch(status -> status.getField(3).getVarintList().contains(2L));
        return new Span(
                hex(span, 1), hex(span, 2), hex(span, 4), bytes(span, 5).toStringUtf8(), nanos, failed, attributes);
    }

    private static List<UnknownFieldSet> messages(UnknownFieldSet message, int field) throws IOException {
        var all = new ArrayList<UnknownFieldSet>();
        for (var bytes : message.getField(field).getLengthDelimitedList()) {
            all.add(UnknownFieldSet.parseFrom(bytes));
        }
        return all;
    }

    private static ByteString bytes(UnknownFieldSet message, int field) {
        return ByteString.copyFrom(message.getField(field).getLengthDelimitedList());
    }

    private static String hex(UnknownFieldSet message, int field) {
        return HexFormat.of().formatHex(bytes(message, field).toByteArray());
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
