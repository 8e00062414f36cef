package io.holdfast.spring;

import org.springframework.beans.factory.config.ConfigurableBeanFactory;

/** Resolves property placeholders in the values of annotations. */
final class Placeholders {

    private Placeholders() {}

    static String resolve(String text, ConfigurableBeanFactory beans) {
        var value = beans.resolveEmbeddedValue(text);
        if (value == null || value.isBlank() || value.contains("${")) {
            throw new IllegalArgumentException("'" + text + "' is empty or refers to an undefined property");
        }
        return value;
    }
}
