package io.holdfast.web.server;

import java.io.IOException;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.ClassPathResource;

/** The files of the web console, which are in the jar. */
final class ConsoleFiles {

    private static final String FOLDER = "console/";

    /** Only names of this form are looked up, which prevents path traversal. */
    private static final Pattern PATH = Pattern.compile("(?:[a-z]+/)?[a-z-]+\\.([a-z]+)");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html;charset=UTF-8",
            "css", "text/css;charset=UTF-8",
            "js", "text/javascript;charset=UTF-8",
            "mjs", "text/javascript;charset=UTF-8",
            "svg", "image/svg+xml",
            "txt", "text/plain;charset=UTF-8");

    /** @param tag the entity tag, which changes with the content */
    record ConsoleFile(String type, String tag, byte[] content) {}

    private ConsoleFiles() {}

    /** The file at this path below the folder, or null if there is none. */
    static @Nullable ConsoleFile find(String path) throws IOException {
        var name = PATH.matcher(path);
        var type = name.matches() ? TYPES.get(name.group(1)) : null;
        if (type == null) {
            return null;
        }
        var resource = new ClassPathResource(FOLDER + path);
        if (!resource.exists()) {
            return null;
        }
        byte[] content = resource.getContentAsByteArray();
        return new ConsoleFile(type, '"' + DigestUtils.sha256Hex(content) + '"', content);
    }
}
