package io.holdfast.raft.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.nodes.NodeCommand.Locate;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class NodePropertiesTest {

    @ParameterizedTest
    @ValueSource(strings = {"zone", "region", "role"})
    void emptyValueMeansUnset(String property) {
        assertThat(bind(property, "").location()).isEqualTo(Locate.unset("n1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"zone", "region"})
    void invalidLabelIsRefusedWithItsPropertyAndSyntax(String property) {
        assertThatThrownBy(() -> bind(property, "eu west"))
                .rootCause()
                .hasMessageStartingWith("holdfast.node." + property + " is 'eu west'; use 1 to 63 letters");
    }

    private static NodeProperties bind(String property, String value) {
        return new Binder(new MapConfigurationPropertySource(Map.of("holdfast.node." + property, value)))
                .bindOrCreate("holdfast.node", NodeProperties.class);
    }
}
