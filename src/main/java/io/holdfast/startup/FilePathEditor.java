package io.holdfast.startup;

import java.nio.file.Path;
import org.springframework.beans.propertyeditors.PathEditor;
import org.springframework.util.ResourceUtils;

/**
 * Reads each setting of type {@link Path} as a file path, unless it is a URL such as {@code file:/etc/secret}. Spring's
 * editor first looks for a web resource of that name, which fails for {@code ../secret}.
 */
public final class FilePathEditor extends PathEditor {

    @Override
    public void setAsText(String text) {
        if (text.isBlank() || ResourceUtils.isUrl(text)) {
            super.setAsText(text);
        } else {
            setValue(Path.of(text));
        }
    }
}
