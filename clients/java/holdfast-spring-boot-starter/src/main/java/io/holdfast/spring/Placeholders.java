package io.holdfast.spring;

import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;

/** Resolves property placeholders and expressions in the values of annotations. */
final class Placeholders {

    private Placeholders() {}

    static String resolve(String text, ConfigurableBeanFactory beans) {
        var value = beans.resolveEmbeddedValue(text);
        if (value == null || value.isBlank() || value.contains("${")) {
            throw new IllegalArgumentException("'" + text + "' is empty or refers to an undefined property");
        }
        return value;
    }

    /** Resolves placeholders, and then evaluates expressions of the form <code>#{...}</code>. */
    static String evaluate(String text, ConfigurableBeanFactory beans) {
        var resolved = resolve(text, beans);
        var expressions = beans.getBeanExpressionResolver();
        var value =
                expressions == null ? resolved : expressions.evaluate(resolved, new BeanExpressionContext(beans, null));
        if (value == null
                || value instanceof Iterable
                || value.getClass().isArray()
                || value.toString().isBlank()) {
            throw new IllegalArgumentException("'" + text + "' must evaluate to a single value that is not empty");
        }
        return value.toString();
    }
}
