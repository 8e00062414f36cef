package io.holdfast.queue.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@EdgeTest
class DeclaredQueueTest {

    private final QueueCalls api;

    DeclaredQueueTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        api = new QueueCalls(port);
    }

    private Http.Answer declare(String settings, String... headers) {
        var all = Stream.concat(Stream.of("If-None-Match", "*", "Prefer", "declare"), Stream.of(headers));
        return api.put("q", settings, all.toArray(String[]::new));
    }

    private List<String> patterns() {
        return QueueCalls.each(api.get("queues/$q").path("match"), "");
    }

    @Test
    void missingPatternsAreAddedAndLimitsStay() {
        api.put("q", "{'topic':'$t','match':['a','b'],'messagesMax':7,'backoffMax':'1h'}");

        var declared = declare("{'topic':'$t','match':['c','a'],'messagesMax':9}");

        assertThat(declared.status()).isEqualTo(200);
        assertThat(patterns()).containsExactly("a", "b", "c");
        assertThat(declared.string("messagesMax")).isEqualTo("7");
        assertThat(declared.string("backoffMaxMillis")).isEqualTo("3600000");
        assertThat(api.post("topics/$t/messages?subject=c", "1").status()).isEqualTo(201);
    }

    @Test
    void topicWithoutPatternsDeclaresAllSubjects() {
        api.put("q", "{'topic':'$t','match':['a']}");

        declare("{}");
        assertThat(patterns()).containsExactly("a");
        declare("{'topic':'$t'}");
        assertThat(patterns()).containsExactly("a", "#");
    }

    @Test
    void concurrentDeclarationsAllTakeEffect() {
        IntStream.range(0, 6)
                .parallel()
                .forEach(number -> assertThat(declare("{'topic':'$t','match':['p" + number + "']}")
                                .status())
                        .isIn(200, 201));

        assertThat(patterns()).containsExactlyInAnyOrder("p0", "p1", "p2", "p3", "p4", "p5");
    }

    @Test
    void retryGetsTheStatusOfItsFirstAttempt() {
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(declare("{'topic':'$t','match':['a']}", "Idempotency-Key", api.expand("$first"))
                            .status())
                    .isEqualTo(201);
            assertThat(declare("{'topic':'$t','match':['b']}", "Idempotency-Key", api.expand("$second"))
                            .status())
                    .isEqualTo(200);
        }
        assertThat(patterns()).containsExactly("a", "b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {}                                 | {'topic':'$t'}                                    | setting-fixed
            {'topic':'$u'}                     | {'topic':'$t'}                                    | setting-fixed
            {'shards':2}                       | {'shards':1}                                      | setting-fixed
            {'groupConcurrency':2}             | {'onFailure':'block'}                             | setting-fixed
            {'onFailure':'skip'}               | {'onFailure':'block'}                             | setting-conflict
            {}                                 | {'onFailure':'bury-group'}                        | setting-conflict
            {}                                 | {'onExpiry':'bury'}                               | setting-conflict
            {'deduplicationMode':'window'}     | {'deduplicationMode':'pending'}                   | setting-conflict
            {'ttl':'1h'}                       | {'ttl':'0s'}                                      | setting-conflict
            {'keepDead':'1h'}                  | {'keepDead':'0s'}                                 | setting-conflict
            {'topic':'$t','whenFull':'skip'}   | {'topic':'$t','whenFull':'reject','match':['a']}  | setting-conflict
            """)
    void declarationThatCouldLoseDataOrOrderIsRefused(String existing, String declared, String code) {
        var version = api.put("q", existing).string("version");

        assertThat(declare(declared).code()).isEqualTo(code);
        assertThat(api.get("queues/$q").path("version").asString()).isEqualTo(version);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            {'shards':2,'groupConcurrency':2,'ttl':'1h'}  | {}
            {'topic':'$t','whenFull':'skip'}              | {'topic':'$t'}
            {'topic':'$t'}                                | {'topic':'$t','whenFull':'skip'}
            {}                                            | {'shards':2,'groupConcurrency':2}
            {'onExpiry':'bury','onFailure':'bury-group'}  | {'onExpiry':'drop','onFailure':'block'}
            {'ttl':'1h','visibility':'5s'}                | {'ttl':'2h','visibility':'1m'}
            """)
    void compatibleQueueIsUnchanged(String existing, String declared) {
        var version = api.put("q", existing).string("version");

        assertThat(declare(declared).string("version")).isEqualTo(version);
    }

    @Test
    void creationWithoutThePreferenceOnlyCreates() {
        api.put("q", "{'topic':'$t','match':['a']}");

        assertThat(api.put("q", "{'topic':'$t'}", "If-None-Match", "*").status())
                .isEqualTo(412);
        assertThat(patterns()).containsExactly("a");
    }
}
