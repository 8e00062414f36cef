package io.holdfast.raft.storage;

import io.holdfast.disk.Identity;
import java.util.Collection;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the archive that a founder restores. It is part of a node's disk id (birth), so founders store it and
 * compare it before they form the cluster. Without it, founders with different archives, or one without any, would
 * begin with different states and assume that they are equal.
 *
 * @param archive the digest of the archive
 * @param millis the time on the node's clock when it first read the archive
 */
public record RestoreMark(String archive, long millis) {

    private static final Pattern BIRTH = Pattern.compile("[0-9a-f]+-([0-9a-f]{64})-(\\d{1,15})");

    /** Extracts the restore mark from a disk id (birth); null if the node is not restoring an archive. */
    public static @Nullable RestoreMark of(String birth) {
        var matcher = BIRTH.matcher(birth);
        return matcher.matches() ? new RestoreMark(matcher.group(1), Long.parseLong(matcher.group(2))) : null;
    }

    /** Returns the identity with this mark added to its disk id (birth). */
    Identity addTo(Identity fresh) {
        var birth = fresh.birth() + "-" + archive + "-" + millis;
        return new Identity(fresh.node(), birth, fresh.peer(), fresh.clusterId(), fresh.dataGroups(), fresh.founders());
    }

    /** Whether the node with this disk id (birth) restores the mark's archive or, if the mark is null, no archive. */
    public static boolean isSame(String birth, @Nullable RestoreMark mark) {
        return archive(birth).equals(mark == null ? "" : mark.archive());
    }

    private static String archive(String birth) {
        var mark = of(birth);
        return mark == null ? "" : mark.archive();
    }

    /** Whether the cluster whose founders have these disk ids (births) was restored from an archive. */
    public static boolean isRestored(Collection<String> births) {
        return births.stream().map(RestoreMark::archive).distinct().count() == 1
                && births.stream().noneMatch(birth -> archive(birth).isEmpty());
    }

    /** The restore time: the latest of the founders' timestamps, so that all founders use the same value. */
    public static long millisOf(Collection<String> births) {
        long latest = 0;
        for (var birth : births) {
            var mark = of(birth);
            latest = mark == null ? latest : Math.max(latest, mark.millis());
        }
        return latest;
    }

    /** The latest time that a majority of the founders have reached; a minority of clocks cannot advance it. */
    public static long agreedMillisOf(Collection<String> births) {
        return births.stream()
                .map(RestoreMark::of)
                .mapToLong(mark -> mark == null ? 0 : mark.millis())
                .sorted()
                .skip((births.size() - 1) / 2)
                .findFirst()
                .orElseThrow();
    }
}
