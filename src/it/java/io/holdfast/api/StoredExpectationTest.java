package io.holdfast.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpHeaders;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoredExpectationTest {

    private static final HttpHeaders HEADERS = HttpHeaders.of(Map.of("etag", List.of("\"4\"")), (_, _) -> true);
    private static final byte[] BODY = "{\"token\":\"7\"}".getBytes(UTF_8);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "token":"7"      | "token":"8"
            !owner           | !token
            header:ETag: "4" | header:ETag: "5"
            greater:6        | greater:7
            sha256:08d1d801288fb8482b9c9242a3c78edaf6f9178299e847d69808fe31f089b6fe | sha256:00
            """)
    void statusAndConditionsThatAreNotMetAreReported(String met, String unmet) throws IOException {
        var row = String.join("\t", "a hold", "GET", "/locks/a", "-", "-", "200", met, unmet);
        var expectation = StoredExpectation.parse(row).getFirst();

        assertThat(expectation.unmetBy(200, HEADERS, BODY)).containsExactly(unmet);
        assertThat(expectation.unmetBy(404, HEADERS, BODY)).containsExactly("status 200", unmet);
    }
}
