package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.holdfast.client.FakeNode;
import io.holdfast.client.LockMode;
import io.holdfast.client.ReceivedMessage;
import jakarta.validation.Valid;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.messaging.support.MessageHeaderAccessor;

/** Tests which listeners and locked methods are refused at startup. */
class DeclarationsTest {

    @Retention(RetentionPolicy.RUNTIME)
    @interface Refused {
        String value();
    }

    @Refused("cannot construct")
    static class InterfaceBody {
        @QueueListener("q")
        void on(Runnable body) {}
    }

    @Refused("cannot construct")
    static class InterfaceElements {
        @QueueListener("q")
        void on(Message<List<Runnable>> body) {}
    }

    @Refused("cannot construct")
    static class OutgoingMessage {
        @QueueListener("q")
        void on(io.holdfast.client.Message body) {}
    }

    @Refused("requires batch")
    static class MessagesWithoutBatch {
        @QueueListener("q")
        void on(List<ReceivedMessage> messages) {}
    }

    @Refused("must have a name")
    static class UnnamedHeader {
        @QueueListener("q")
        void on(@Header String tenant) {}
    }

    @Refused("cannot be converted")
    static class UnconvertibleHeader {
        @QueueListener("q")
        void on(@Header("a") Runnable a) {}
    }

    @Refused("cannot be converted to java.time.LocalDate")
    static class ScheduledDate {
        @QueueListener("q")
        @QueueSchedule(name = "nightly", every = "1h")
        void on(@Header("scheduled-at") LocalDate day) {}
    }

    @Refused("cannot be converted to java.util.Optional<java.util.Date>")
    static class OptionalScheduledDate {
        @QueueListener("q")
        @QueueSchedule(name = "nightly", every = "1h")
        void on(@Header("Scheduled-At") Optional<Date> time) {}
    }

    @Refused("values such as nightly")
    static class NumberedSchedule {
        @QueueListener("q")
        @QueueSchedule(name = "nightly", every = "1h")
        void on(@Header("schedule") int schedule) {}
    }

    static class SuitableScheduleHeaders {
        @QueueListener("q")
        @QueueSchedule(name = "nightly", every = "1h")
        void on(@Header("scheduled-at") OffsetDateTime time, @Header("schedule") String schedule) {}

        @QueueListener("without-schedule")
        void on(@Header("scheduled-at") LocalDate day) {}
    }

    @Refused("many")
    static class InvalidDefault {
        @QueueListener("q")
        void on(@Header(name = "a", defaultValue = "many") int a) {}
    }

    @Refused("Map")
    static class HeadersWithoutMap {
        @QueueListener("q")
        void on(@Headers String all) {}
    }

    @Refused("a batch has no headers")
    static class BatchHeader {
        @QueueListener(value = "q", batch = 2)
        void on(@Header("a") List<String> a) {}
    }

    @Refused("must not have an expression")
    static class PayloadExpression {
        @QueueListener("q")
        void on(@Payload("a.b") String body) {}
    }

    @Refused("spring-boot-starter-validation")
    static class MissingValidator {
        @QueueListener("q")
        void on(@Valid Integer body) {}
    }

    @Refused("put it on the parameter")
    static class ValidatedTypeArgument {
        @QueueListener(value = "q", batch = 2)
        void on(List<@Valid Integer> bodies) {}
    }

    @Refused("requires a result")
    static class ReplyWithoutResult {
        @QueueListener("q")
        @SendTo("out")
        void on() {}
    }

    @Refused("match requires a topic")
    static class PatternWithoutTopic {
        @QueueListener(value = "q", match = "a")
        void on() {}
    }

    @Refused("exactly one queue")
    static class ReplyToTwoQueues {
        @QueueListener("q")
        @SendTo({"a", "b"})
        int on() {
            return 1;
        }
    }

    @Refused("requires @QueueListener")
    static class ScheduleWithoutListener {
        @QueueSchedule(name = "s", cron = "@daily")
        void on() {}
    }

    @Refused("requires a named queue")
    static class TemporarySchedule {
        @QueueListener(topic = "t")
        @QueueSchedule(name = "s", cron = "@daily")
        void on() {}
    }

    @Refused("either cron or every")
    static class AmbiguousSchedule {
        @QueueListener("q")
        @QueueSchedule(name = "s", cron = "@daily", every = "1s")
        void on() {}
    }

    @Refused("declared twice")
    static class ConflictingSchedules {
        @QueueListener("q")
        @QueueSchedule(name = "s", cron = "@daily")
        @QueueSchedule(name = "s", every = "1s")
        void on() {}
    }

    @Refused("Europe/Bonn")
    static class UnknownZone {
        @QueueListener("q")
        @QueueSchedule(name = "s", cron = "@daily", zone = "Europe/Bonn")
        void on() {}
    }

    @Refused("must be JSON")
    static class ScheduledText {
        @QueueListener("q")
        @QueueSchedule(name = "s", cron = "@daily", body = "daily")
        void on() {}
    }

    @Refused("quote text")
    static class UnquotedName {
        @WithLock("accounts/#p0")
        void run(int id) {}
    }

    @Refused("#di is not among the parameters")
    static class UnknownParameter {
        @WithLock("'a' + #di")
        void run(int id) {}
    }

    @Refused("must not be negative")
    static class NegativeWait {
        @WithLock(value = "'a'", waitFor = "-1s")
        void run() {}
    }

    @Refused("must be X or S")
    static class UpdateMode {
        @WithLock(value = "'a'", mode = LockMode.U)
        void run() {}
    }

    @Refused("private, static or final")
    static class FinalMethod {
        @WithLock("'a'")
        final void run() {}
    }

    @Refused("make the method synchronous")
    static class LockedFuture {
        @WithLock("'a'")
        Future<?> run() {
            return null;
        }
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(Price.class))
    interface Polymorphic {}

    record Price(int cents) implements Polymorphic {}

    static class Amount {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Amount(BigDecimal value) {}
    }

    static class UnusualTypes {
        @QueueListener("q")
        void on(
                Message<Polymorphic> polymorphic,
                Message<Amount[]> scalars,
                Message<Map<String, ?>> map,
                Message<LockMode> constant,
                Message<UUID> id,
                MessageHeaderAccessor headers,
                int number) {}
    }

    @AutoClose
    private final FakeNode node = new FakeNode();

    private final ApplicationContextRunner application =
            Applications.connectedTo(node.address()).withPropertyValues("holdfast.client.listener.auto-startup=false");

    DeclarationsTest() throws IOException {}

    static Stream<Class<?>> refused() {
        return Stream.of(DeclarationsTest.class.getDeclaredClasses())
                .filter(type -> type.isAnnotationPresent(Refused.class));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void declarationThatCannotWorkFailsStartup(Class<?> bean) {
        application
                .withBean(bean)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasMessageContainingAll(
                                bean.getSimpleName(),
                                bean.getAnnotation(Refused.class).value()));
    }

    @Test
    void headersAreCheckedOnlyAgainstTheSchedulesOfTheirMethod() {
        application
                .withBean(SuitableScheduleHeaders.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void unusualButConstructibleTypesAreAccepted() {
        application
                .withBean(UnusualTypes.class)
                .run(context -> assertThat(context).hasNotFailed());
    }
}
