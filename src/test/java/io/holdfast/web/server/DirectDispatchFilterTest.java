package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.ReplicaConsensus;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;
import tools.jackson.databind.json.JsonMapper;

@EdgeTest
class DirectDispatchFilterTest {

    private final IndexedHandlerMapping mapping;
    private final RequestMappingHandlerAdapter adapter;
    private final Http http;

    DirectDispatchFilterTest(
            @Autowired ReplicaConsensus consensus,
            @Autowired @Qualifier("requestMappingHandlerMapping") RequestMappingHandlerMapping mapping,
            @Autowired RequestMappingHandlerAdapter adapter,
            @LocalServerPort int port) {
        consensus.lead();
        this.mapping = (IndexedHandlerMapping) mapping;
        this.adapter = adapter;
        this.http = new Http(port);
    }

    /** A new kind of argument would send an operation the long way without anybody noticing. */
    @ParameterizedTest
    @CsvSource({
        "POST, locks/a/acquire",
        "POST, locks/a/release",
        "POST, locks/a/extend",
        "POST, sessions/a/keepalive",
        "POST, queues/a/messages",
        "POST, queues/a/messages/batch",
        "POST, queues/a/receive",
        "POST, queues/a/settle",
        "DELETE, queues/a/receipts/b",
        "PUT, caches/a/entries/b"
    })
    void frequentOperationsTakeTheShortWay(String method, String path) {
        var request = new MockHttpServletRequest(method, "/api/v1/" + path);
        request.addHeader("Accept", "application/json, */*");

        var operation = mapping.plainOperation(request);

        assertThat(operation).isNotNull();
        assertThat(ControllerCall.of(
                        operation,
                        Objects.requireNonNull(adapter.getArgumentResolvers()),
                        new FastJsonReplies(new JsonMapper())))
                .isNotNull();
    }

    /** A percent-encoded letter in the name sends the same request through the dispatcher servlet. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            locks/NAME/acquire         | {"owner":"a","mode":"S"} | application/json | 200
            locks/NAME/acquire         | {"owner":"a"}            | image/png        | 406
            locks/NAME/acquire         | {"owner":"a"}            | no type          | 406
            locks/NAME/acquire         | {"owner":                | */*              | 400
            locks/NAME/acquire         | {"onwer":"a"}            | */*              | 400
            locks/NAME/acquire?wait=1s | {"owner":"a"}            | */*              | 400
            locks/NAME/acquire?poll=x  | {"owner":"a"}            | */*              | 400
            locks/NAME/release         | {}                       | application/json | 400
            sessions/NAME/keepalive    | {}                       | */*              | 400
            queues/NAME/messages       | {}                       | application/json | 404
            queues/NAME/receive        | {}                       | */*              | 404
            """)
    void bothWaysGiveTheSameAnswer(String path, String body, String accept, int status) {
        var direct = http.post("/api/v1/" + path.replace("NAME", "direct"), body, "Accept", accept);
        var dispatched = http.post("/api/v1/" + path.replace("NAME", "%64irect"), body, "Accept", accept);

        assertThat(direct.status()).as(direct.text()).isEqualTo(status).isEqualTo(dispatched.status());
        assertThat(direct.header("Content-Type")).isEqualTo(dispatched.header("Content-Type"));
        assertThat(comparable(direct)).isEqualTo(comparable(dispatched));
    }

    private static String comparable(Http.Answer answer) {
        return answer.text().replace("%64", "d").replaceAll("[0-9a-f]{32}", "SESSION");
    }
}
