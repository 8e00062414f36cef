package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.Page;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@SecuredTest
class ScheduleAccessTest {

    private static final String SETTINGS = """
            {"cron": "@yearly", "message": {"text": "confidential"}}""";

    private final String name = UUID.randomUUID().toString();
    private final String queue = "/api/v1/queues/" + name;
    private final String file = "{\"schedules\": {\"" + name + "\": {\"new\": " + SETTINGS + "}}}";
    private final Tenant admin;
    private final Tenant writer;

    ScheduleAccessTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        admin = Tenant.admin(new Http(port));
        writer = admin.with("writer", "queue:" + name);
    }

    @BeforeEach
    void defineSchedule() {
        writer.put(queue, "{}");
        assertThat(writer.put(queue + "/schedules/a", SETTINGS).text()).contains("confidential");
    }

    @AfterEach
    void deleteQueue() {
        admin.delete(queue);
    }

    @Test
    void readerSeesTheScheduleButNotItsMessage() {
        var reader = admin.with("reader");

        for (var path : List.of(queue + "/schedules/a", queue + "/schedules", "/api/v1/schedules?prefix=" + name)) {
            assertThat(reader.get(path).text()).contains("@yearly").doesNotContain("confidential");
        }
        assertThat(reader.post("/api/v1/definitions/plan", file).status()).isEqualTo(403);
    }

    @Test
    void exportOfAReaderOmitsSchedulesAndRemainsValid() {
        var reader = admin.with("reader");
        var path = "/api/v1/definitions?prefix=" + name;

        var exported = reader.get(path).text();

        assertThat(exported).contains(name).doesNotContain("confidential");
        assertThat(reader.post("/api/v1/definitions/plan", exported).status()).isEqualTo(200);
        assertThat(admin.get(path).text()).contains("confidential");
    }

    @Test
    void principalOutlivesItsKeyAndAPause() {
        admin.delete("/api/v1/keys/" + writer.key());

        assertThat(admin.post(queue + "/schedules/a/pause", "").string("principal"))
                .isEqualTo(writer.principal());
    }

    @Test
    void quotaRefusesOnlyAdditionalSchedules() {
        assertThat(writer.put(queue + "/schedules/b", SETTINGS).status()).isEqualTo(201);

        assertThat(writer.put(queue + "/schedules/c", SETTINGS).code()).isEqualTo("schedule-limit");
        assertThat(writer.post("/api/v1/definitions/plan", file).detail()).contains("schedules-max");
        assertThat(writer.put(queue + "/schedules/b", SETTINGS).status()).isEqualTo(200);
    }

    @Test
    void listOfAllSchedulesShowsOnlyTheQueuesOfTheKey() {
        var other = admin.with("writer", "queue:" + name + "-");
        var own = "/api/v1/schedules?prefix=" + name + "-";

        assertThat(other.get("/api/v1/schedules").status()).isEqualTo(403);
        assertThat(other.get("/api/v1/schedules?prefix=" + name).status()).isEqualTo(403);
        assertThat(other.get(own + "&cursor=" + Page.cursorAfter(name + "\na")).text())
                .isEqualTo("{\"schedules\":[]}");
    }
}
