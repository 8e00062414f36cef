package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import io.holdfast.testing.ShippedSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.logging.logback.StructuredLogEncoder;
import org.springframework.core.env.Environment;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the text and JSON log formats. */
class LogFormatTest {

    private static final Instant NOON = Instant.parse("2026-02-03T12:00:00.250Z");

    private final LoggerContext context = new LoggerContext();

    @BeforeEach
    void prepare() {
        context.setMDCAdapter(new LogbackMDCAdapter());
    }

    @Test
    void aLineBeginsWithItsDateTimeAndZone() throws IOException {
        var layout = new PatternLayout();
        layout.setContext(context);
        layout.setPattern(ShippedSettings.with(Map.of()).getProperty("logging.pattern.console"));
        layout.start();

        var words = layout.doLayout(event()).strip().split(" +", 4);

        assertThat(OffsetDateTime.parse(words[0]).toInstant()).isEqualTo(NOON);
        assertThat(words).endsWith("INFO", "story", "leader=n2 term=3");
    }

    @ParameterizedTest
    @CsvSource({"n2, n2", ", n1"})
    void anEcsLineNamesTheNode(String id, String named) throws IOException {
        var line = structured("ecs", id);

        assertThat(line.at("/service/node/name").stringValue()).isEqualTo(named);
        assertThat(line.at("/service/name").stringValue()).isEqualTo("holdfast");
        assertThat(line.at("/@timestamp").stringValue()).isEqualTo(NOON.toString());
        assertThat(line.at("/log/level").stringValue()).isEqualTo("INFO");
        assertThat(line.at("/message").stringValue()).isEqualTo("leader=n2 term=3");
    }

    @Test
    void aGelfLineNamesTheNodeAsItsHost() throws IOException {
        assertThat(structured("gelf", "n2").at("/host").stringValue()).isEqualTo("n2");
    }

    private JsonNode structured(String format, String id) throws IOException {
        var environment = ShippedSettings.with(id == null ? Map.of() : Map.of("holdfast.node.id", id));
        context.putObject(Environment.class.getName(), environment);
        var encoder = new StructuredLogEncoder();
        encoder.setContext(context);
        encoder.setFormat(format);
        encoder.start();
        return JsonMapper.shared().readTree(new String(encoder.encode(event()), StandardCharsets.UTF_8));
    }

    private LoggingEvent event() {
        var event = new LoggingEvent();
        event.setLoggerContext(context);
        event.setLoggerName("io.holdfast.story");
        event.setLevel(Level.INFO);
        event.setMessage("leader=n2 term=3");
        event.setThreadName("main");
        event.setInstant(NOON);
        return event;
    }
}
