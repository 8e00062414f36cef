package io.holdfast.spring;

import java.lang.reflect.Method;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.util.ClassUtils;

/** Rejects lock names that contain the default text of an object, which differs between equivalent instances. */
final class IdentityHashes {

    private static final Method HASH_CODE = ClassUtils.getMethod(Object.class, "hashCode");
    private static final Pattern ARRAY = Pattern.compile("\\[(?:[ZBCSIJFD]|L[\\w.$]++;)@[0-9a-f]");
    private static final Pattern OBJECT = Pattern.compile("([\\w.]{1,200})(\\.[A-Z][\\w$]*+)(?=@[0-9a-f])");

    private IdentityHashes() {}

    /** Examines the text, because the object may be nested in another or have been converted by the caller. */
    static void requireAbsent(String name) {
        if (name.contains("@")
                && (ARRAY.matcher(name).find()
                        || OBJECT.matcher(name)
                                .results()
                                .anyMatch(found -> endsWithClass(found.group(1), found.group(2))))) {
            throw new IllegalArgumentException("the lock name " + name + " contains an identity hash, so each instance"
                    + " would get its own lock; use a property such as the ID, or implement toString");
        }
    }

    /** Tries each suffix of the qualifier, because other text may precede the package without a separator. */
    private static boolean endsWithClass(String qualifier, String simpleName) {
        return IntStream.range(0, qualifier.length())
                .anyMatch(start -> hasIdentityHash(qualifier.substring(start) + simpleName));
    }

    private static boolean hasIdentityHash(String className) {
        var loader = ClassUtils.getDefaultClassLoader();
        // A class loader retains the names of classes that it failed to load, but not those of resources.
        return loader != null
                && loader.getResource(className.replace('.', '/') + ".class") != null
                && ClassUtils.isPresent(className, loader)
                && Stream.of(ClassUtils.resolveClassName(className, loader).getMethods())
                        .anyMatch(HASH_CODE::equals);
    }
}
