package io.holdfast.cli.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import io.holdfast.cli.RecordingServer.Request;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands for schedules. */
class ScheduleCommandsTest extends CommandTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --priority 3 {"n":1.10} | {"message":{"body":{"n":1.10},"priority":3},"every":"1h"}
            --type a/b {}           | {"message":{"text":"{}","contentType":"a/b"},"every":"1h"}
            --catch-up 5m report    | {"message":{"text":"report"},"every":"1h","catchUp":"5m"}
            """)
    void definitionHasOnlyTheGivenOptions(String arguments, String definition) {
        node.answers(201, "{\"next\":[\"noon\"]}");

        assertThat(run("schedule create q s --every 1h " + arguments))
                .isEqualTo(new Outcome(0, "Created s; it is next due at noon.\n"));
        assertThat(node.requests()).extracting(Request::body).containsExactly(definition);
    }

    @Test
    void listHasTheQueueOnlyIfNoneIsGiven() {
        var page = "{\"schedules\":[{\"queue\":\"q\",\"schedule\":\"s\",\"every\":\"1h\",\"consecutiveSkips\":2}]}";
        node.answers(200, page).answers(200, page).answers(200, page);

        assertThat(run("schedule list").output()).isEqualTo("q\ts\n");
        assertThat(run("schedule list q").output()).isEqualTo("s\n");
        assertThat(run("schedule list q -o table").output().replaceAll(" +", " "))
                .isEqualTo("SCHEDULE WHEN ZONE NEXT SENT SKIPS-IN-A-ROW STATE\ns every 1h 2 skipping\n");
    }
}
