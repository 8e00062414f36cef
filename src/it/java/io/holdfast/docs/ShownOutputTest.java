package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ShownOutputTest {

    private final ShownOutput output = new ShownOutput();

    @Test
    void idsTimesAndRolesMayDiffer() {
        assertThat(output.differences(
                        "{\"lock\":\"a\",\"token\":\"1\",\"ttlMillis\":600000,\"detail\":\"for 9m more\"}",
                        "{\"lock\":\"a\",\"token\":\"27\",\"ttlMillis\":599000,\"detail\":\"for 8m more\"}"))
                .isEmpty();
        assertThat(output.differences("n3 leads; 2 of 3 nodes up", "n1 leads; 2 of 3 nodes up"))
                .isEmpty();
        assertThat(output.differences(
                        "HTTP/1.1 404\nFill-Lease: 3.2.f; ttl=10", "HTTP/1.1 404 \nFill-Lease: 6.o.16n; ttl=10"))
                .isEmpty();
        assertThat(output.differences(
                        "n1   follower  18  http://127.0.0.1:8081  data-0 data-2",
                        "n1   leader  9118  http://127.0.0.1:21001  coordination"))
                .isEmpty();
        assertThat(output.differences("http://127.0.0.1:8081  -\nn2", "http://127.0.0.1:8081  data-0\nn2"))
                .isEmpty();
    }

    @Test
    void abbreviatedJsonIsComparedByTheFieldsShown() {
        var shown = "{..., \"a\":[{\"b\":true, ...}, ...]}";
        assertThat(output.differences(shown, "{\"a\":[{\"b\":true,\"c\":1},{}],\"d\":1}"))
                .isEmpty();
        assertThat(output.differences(shown, "{\"a\":[{\"b\":false}]}")).hasSize(1);
        assertThat(output.differences(shown, "{\"a\":[]}")).hasSize(1);
        assertThat(output.differences(shown, "")).hasSize(1);
    }

    @Test
    void differentFieldsValuesAndStatusesAreReported() {
        assertThat(output.differences("{\"state\":\"HELD\"}", "{\"state\":\"FREE\"}"))
                .hasSize(1);
        assertThat(output.differences("{\"a\":[{\"b\":1}]}", "{\"a\":[{\"c\":1}]}"))
                .containsExactly(".a[0].b is shown, but not printed", ".a[0].c is printed, but not shown");
        assertThat(output.differences("Created jobs.", "Changed jobs.")).hasSize(1);
        assertThat(output.differences("HTTP/1.1 404\nETag: \"1\"", "HTTP/1.1 200\nAge: 0\nETag: \"7\""))
                .hasSize(1);
    }

    @Test
    void messageNumberMayBeginWithALetter() {
        assertThat(output.differences("0-800 ready", "0-a400 ready")).isEmpty();
        assertThat(output.differences("0-800 ready", "0-a400 dead")).hasSize(1);
    }

    @Test
    void actualIdsAreSubstitutedIntoLaterCommands() {
        output.differences(
                "{\"session\":\"e99ea0ea2c793bd2\",\"token\":\"1\",\"ticket\":\"3\"}",
                "{\"session\":\"b781dd18e765b158\",\"token\":\"17\",\"ticket\":\"42\"}");
        output.differences("{\"token\":\"17\"}", "{\"token\":\"99\"}");
        output.differences("Fill-Lease: 3.2.f; ttl=10", "Fill-Lease: 4.1.a0; ttl=9");

        assertThat(output.withRealIds("release {\"session\":\"e99ea0ea2c793bd2\",\"token\":\"1\"}"))
                .isEqualTo("release {\"session\":\"b781dd18e765b158\",\"token\":\"17\"}");
        assertThat(output.withRealIds("/tickets/3?wait=10s")).isEqualTo("/tickets/42?wait=10s");
        assertThat(output.withRealIds("-H 'Fill-Lease: 3.2.f'")).isEqualTo("-H 'Fill-Lease: 4.1.a0'");
    }
}
