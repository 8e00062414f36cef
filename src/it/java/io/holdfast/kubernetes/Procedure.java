package io.holdfast.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Consecutive code blocks of {@code k8s/README.md}, identified by their heading and their position below it. */
public enum Procedure {
    INSTALL("Holdfast on Kubernetes", 0, 2),
    VARIABLES("Holdfast on Kubernetes", 2),
    CHECK_LEADER("Holdfast on Kubernetes", 3, 2),
    OWN_OVERLAY("Other overlays", 0),
    HELM_INSTALL("With Helm", 0),
    ZONE_VALUES("Zones and regions", 0),
    DATA_NODE_VALUES("Data nodes", 0),
    EXPAND_CLAIM("A larger volume", 0),
    RESIZE("A larger volume", 1),
    HELM_RESIZE("A larger volume", 2),
    RESTART("Restart or upgrade", 0, 2),
    REPLACE_VOLUME("A lost volume", 0, 2),
    SCALE_UP("More nodes", 0),
    HELM_SCALE_UP("More nodes", 1),
    REMOVE_NODE("Fewer nodes", 0),
    SCALE_DOWN("Fewer nodes", 1),
    HELM_SCALE_DOWN("Fewer nodes", 2),
    CREATE_SECRETS("Securing a running cluster", 0),
    SECURE("Securing a running cluster", 1),
    HELM_SECURE("Securing a running cluster", 2),
    MONITORING_KEY("Monitoring", 0),
    DASHBOARD("Monitoring", 1),
    UNINSTALL("Uninstalling", 0),
    HELM_UNINSTALL("Uninstalling", 1),
    DELETE_DATA("Uninstalling", 2),
    DELETE_POLICY("Uninstalling", 3);

    static final Path PAGE = Path.of("k8s", "README.md");

    private static final Pattern BLOCK = Pattern.compile("(?ms)^( *)```\\w*\\n(.*?)^\\1```");

    private final String heading;
    private final int position;
    private final int blocks;

    Procedure(String heading, int position) {
        this(heading, position, 1);
    }

    Procedure(String heading, int position, int blocks) {
        this.heading = heading;
        this.position = position;
        this.blocks = blocks;
    }

    public String text() {
        return String.join("", blocks());
    }

    List<String> blocks() {
        return blocksAfter(PAGE, heading).subList(position, position + blocks);
    }

    /** The code blocks from a heading to the end of the page. */
    static List<String> blocksAfter(Path page, String heading) {
        try {
            var text = Files.readString(page);
            return BLOCK.matcher(text.substring(text.indexOf("# " + heading + "\n")))
                    .results()
                    .map(block -> block.group(2).indent(-block.group(1).length()))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
