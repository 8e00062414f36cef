package io.holdfast.lock.web;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GraphLabelsTest {

    @Test
    void graphvizLabelsAreEscaped() {
        assertThat(GraphLabels.dot("a\"]; b -> c [label=\"\\N&lt;\n"))
                .isEqualTo("a\\\"]; b -> c [label=\\\"\\\\N&amp;lt; ");
    }

    @Test
    void mermaidLabelsAreEscaped() {
        assertThat(GraphLabels.mermaid("a\"]\n click n0 <b>#quot;`*x*`"))
                .isEqualTo("a#quot;]  click n0 #60;b#62;#35;quot;#96;*x*#96;");
        assertThat(GraphLabels.mermaid("M\u00fcller/42 (a1)")).isEqualTo("M\u00fcller/42 (a1)");
    }
}
