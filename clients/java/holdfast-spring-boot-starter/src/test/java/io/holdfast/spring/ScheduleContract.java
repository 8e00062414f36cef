package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.client.MessageQueue;
import io.holdfast.client.ScheduleStatus;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.messaging.handler.annotation.Header;

/** Tests declared schedules against a real node. */
abstract class ScheduleContract extends SharedContextContract {

    record Tick(int number) {}

    static class Jobs {
        final BlockingQueue<Instant> reports = new LinkedBlockingQueue<>();
        final BlockingQueue<Tick> ticks = new LinkedBlockingQueue<>();

        @QueueListener("reports")
        @QueueSchedule(name = "nightly", cron = "0 30 2 * * *", zone = "Europe/Berlin")
        void report(@Header("scheduled-at") Instant time) {
            reports.add(time);
        }

        @QueueListener("ticks")
        @QueueSchedule(name = "often", every = "${interval}", body = "{\"number\": 7}")
        @QueueSchedule(name = "disabled", cron = "${undefined:-}")
        void tick(Tick tick) {
            ticks.add(tick);
        }

        @QueueListener("idle")
        @QueueSchedule(name = "disabled", cron = "-")
        void idle() {}
    }

    static class Impossible {
        @QueueListener("cron.reports")
        @QueueSchedule(name = "never", cron = "0 0 30 2 *")
        void on() {}
    }

    private final Jobs jobs = new Jobs();

    @Override
    ApplicationContextRunner configure(ApplicationContextRunner application) {
        return application
                .withBean(Jobs.class, () -> jobs)
                .withPropertyValues("holdfast.client.queue-prefix=cron.", "interval=1s");
    }

    @AfterAll
    void stopTicks() {
        queue("ticks").unschedule("often");
    }

    @Test
    void scheduleReturnsWithItsDeletedQueue() throws InterruptedException {
        assertThat(jobs.ticks.take()).isEqualTo(new Tick(7));
        var listeners = context.getBean(QueueListenerRegistry.class);
        listeners.stop("ticks");
        node().server.deleteQueue("cron.ticks");
        jobs.ticks.clear();
        listeners.start("ticks");
        assertThat(jobs.ticks.take()).isEqualTo(new Tick(7));
        assertThat(queue("ticks").schedules()).extracting(ScheduleStatus::name).containsExactly("often");
    }

    @Test
    void anotherInstanceKeepsThePause() throws InterruptedException {
        var reports = queue("reports");
        reports.pauseSchedule("nightly");
        configure(node().application())
                .withPropertyValues("holdfast.client.listener.auto-startup=false")
                .run(second -> assertThat(second).hasNotFailed());
        assertThat(reports.schedules()).singleElement().matches(ScheduleStatus::isPaused);
        reports.runSchedule("nightly");
        assertThat(jobs.reports.take()).isAfter(Instant.now().minusSeconds(3_600));
    }

    @Test
    void disabledScheduleStillCreatesTheQueueOfItsListener() {
        assertThat(queue("idle").schedules()).isEmpty();
    }

    @Test
    void impossibleDateFailsTheStartup() {
        Applications.assertStartupFails(
                node().application().withBean(Impossible.class), "cannot define a schedule of the queue cron.reports");
    }

    private MessageQueue queue(String name) {
        return context.getBean(Holdfast.class).queue("cron." + name);
    }
}
