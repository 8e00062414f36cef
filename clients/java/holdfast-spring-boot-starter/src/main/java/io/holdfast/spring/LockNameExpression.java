package io.holdfast.spring;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.expression.spel.support.StandardTypeConverter;
import org.springframework.util.Assert;
import org.springframework.util.ObjectUtils;

/** Computes the names of the locks of a {@link WithLock} method from the arguments of a call. */
final class LockNameExpression {

    private static final ParameterNameDiscoverer PARAMETER_NAMES = new DefaultParameterNameDiscoverer();

    private final SpelExpression expression;
    private final Map<String, Integer> parameters = new TreeMap<>();

    /** Shares its reflection caches with the context of each call. */
    private final StandardEvaluationContext shared = new StandardEvaluationContext();

    LockNameExpression(String text, Method method, BeanFactory beans) {
        expression = new SpelExpressionParser().parseRaw(text);
        shared.setTypeConverter(new NameConverter());
        shared.setBeanResolver(new BeanFactoryResolver(beans));
        var names = PARAMETER_NAMES.getParameterNames(method);
        for (int index = 0; index < method.getParameterCount(); index++) {
            parameters.putIfAbsent("p" + index, index);
            parameters.putIfAbsent("a" + index, index);
            if (names != null && names[index] != null) {
                parameters.put(names[index], index);
            }
        }
        check(expression.getAST(), false);
    }

    /** SpEL evaluates an unknown variable to null, which would give all calls the same lock. */
    private void check(SpelNode node, boolean hasTarget) {
        var text = node.toStringAST();
        if (node instanceof VariableReference && !(hasTarget && text.equals("#this"))) {
            Assert.isTrue(
                    parameters.containsKey(text.substring(1)),
                    () -> text + " is not among the parameters " + parameters.keySet()
                            + "; names require compiling with -parameters");
        }
        Assert.isTrue(
                hasTarget || !(node instanceof PropertyOrFieldReference || node instanceof MethodReference),
                () -> text + " is undefined; quote text and prefix parameters, as in 'accounts/' + #id");
        for (int index = 0; index < node.getChildCount(); index++) {
            check(node.getChild(index), hasTarget || (index > 0 && node instanceof CompoundExpression));
        }
    }

    List<String> evaluate(@Nullable Object[] arguments) {
        var context = new StandardEvaluationContext();
        shared.applyDelegatesTo(context);
        parameters.forEach((name, index) -> context.setVariable(name, arguments[index]));
        var value = expression.getValue(context);
        var names = value == null
                ? List.<String>of()
                : elements(value).map(this::text).toList();
        if (names.isEmpty() || names.stream().anyMatch(String::isBlank)) {
            throw new IllegalArgumentException(
                    "the lock name " + expression.getExpressionString() + " is null or empty for these arguments");
        }
        return names;
    }

    private static boolean isPlural(@Nullable Object value) {
        return value instanceof Collection
                || (ObjectUtils.isArray(value) && !(value instanceof byte[] || value instanceof char[]));
    }

    private static Stream<Object> elements(@Nullable Object value) {
        return switch (value) {
            case null -> Stream.of("null");
            case Collection<?> collection -> collection.stream().flatMap(LockNameExpression::elements);
            case Object array when isPlural(array) -> elements(Arrays.asList(ObjectUtils.toObjectArray(array)));
            default -> Stream.of(value);
        };
    }

    private String text(Object value) {
        var converter = shared.getTypeConverter();
        var source = TypeDescriptor.forObject(value);
        var target = TypeDescriptor.valueOf(String.class);
        return Objects.toString(converter.convertValue(value, source, target), "");
    }

    /** Refuses a collection that is concatenated with text. */
    private final class NameConverter extends StandardTypeConverter {

        @Override
        public @Nullable Object convertValue(
                @Nullable Object value, @Nullable TypeDescriptor source, TypeDescriptor target) {
            if (isPlural(value) && target.getType() == String.class) {
                throw new IllegalArgumentException(
                        "the lock name " + expression.getExpressionString() + " joins a collection"
                                + " into one name; to lock each element, use a projection such as #ids.!['accounts/' + #this]");
            }
            return super.convertValue(value, source, target);
        }
    }
}
