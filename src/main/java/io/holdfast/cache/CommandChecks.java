package io.holdfast.cache;

import io.holdfast.core.Bounds;
import io.holdfast.core.Command;
import io.holdfast.core.Text;
import java.util.List;

/** Validates the components that several kinds of {@link CacheCommand} have. */
final class CommandChecks {

    private CommandChecks() {}

    static void checkCondition(long ifVersion) {
        Bounds.check("ifVersion", ifVersion, Command.SOME_VERSION, Long.MAX_VALUE);
    }

    static void checkNode(String node) {
        Bounds.check("the length of a node's name", node.length(), 1, CacheLimits.NODE_LENGTH_MAX);
    }

    static List<String> checkedTags(List<String> tags) {
        Bounds.check("the number of tags", tags.size(), 0, CacheLimits.TAGS_MAX);
        for (var tag : tags) {
            Bounds.check("the length of a tag", tag.length(), 1, CacheLimits.TAG_LENGTH_MAX);
            Text.check("a tag", tag);
        }
        return List.copyOf(tags);
    }
}
