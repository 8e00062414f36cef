package io.holdfast.spring;

import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.regex.Pattern;
import org.springframework.util.ClassUtils;

/** Maps arbitrary keys to lock names. A key that is not a valid name becomes a readable prefix and a hash. */
final class LockNames {

    private static final int BYTES_MAX = 255;
    private static final int SHOWN_MAX = 40;

    private static final String VISIBLE = "[\\p{L}\\p{M}\\p{N}\\p{P}\\p{S}&&[^\\uFFFD]]";
    private static final Pattern NAME = Pattern.compile(VISIBLE + "+(?: +" + VISIBLE + "+)*+");
    private static final Pattern DOT_SEGMENT = Pattern.compile("(?:^|[/\\\\])\\.\\.?(?:$|[/\\\\])");

    private final String prefix;

    LockNames(String prefix) {
        this.prefix = prefix;
    }

    String of(Object lockKey) {
        if (!(lockKey instanceof String key)) {
            throw new IllegalArgumentException(
                    "a lock key must be a String, but is " + ClassUtils.getDescriptiveType(lockKey));
        }
        var name = prefix + key;
        boolean isName = name.getBytes(StandardCharsets.UTF_8).length <= BYTES_MAX
                && NAME.matcher(name).matches()
                && !DOT_SEGMENT.matcher(name).find();
        return isName ? name : prefix + shown(key) + UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8));
    }

    private static String shown(String key) {
        var shown = key.replaceAll("[^\\p{Alnum}_/:-]+", "_");
        return shown.substring(0, Math.min(shown.length(), SHOWN_MAX)) + "#";
    }
}
