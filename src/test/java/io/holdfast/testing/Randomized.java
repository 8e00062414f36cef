package io.holdfast.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/** Marks a test class that uses {@link Seeds}. {@code prove} selects these classes and runs them with more seeds. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Tag("randomized")
@ExtendWith(Randomized.SeedReporter.class)
public @interface Randomized {

    /** Adds the seed to the failure of a parameterized test, for which Surefire prints only the invocation's index. */
    final class SeedReporter implements TestExecutionExceptionHandler {

        private static final Pattern OPTION = Pattern.compile(Seeds.OPTION + "-?\\d+");

        @Override
        public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
            var option = OPTION.matcher(context.getDisplayName());
            throw option.find() ? Seeds.failure(option.group(), failure) : failure;
        }
    }
}
