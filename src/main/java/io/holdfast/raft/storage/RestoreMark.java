package io.holdfast.raft.storage;

import io.holdfast.store.Identity;
import java.util.Collection;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells the founders of a cluster from one another that restore an archive. It is part of a node's birth, so founders
 * compare it before they form the cluster, and keep it. Without it, founders with different archives, or one without
 * any, would begin with different states and take them for the same.
 *
 * @param archive the digest of the archive
 * @param millis the time on the node's clock when it first read the archive
 */
public record RestoreMark(String archive, long millis) {

    private static final Pattern BIRTH = Pattern.compile("[0-9a-f]+-([0-9a-f]{64})-(\\d{1,15})");

    /** The mark in a birth; null if the node restores nothing. */
    public static @Nullable RestoreMark of(String birth) {
        var matcher = BIRTH.matcher(birth);
        return matcher.matches() ? new RestoreMark(matcher.group(1), Long.parseLong(matcher.group(2))) : null;
    }

    /** The identity of the same node, marked. */
    Identity addTo(Identity fresh) {
        var birth = fresh.birth() + "-" + archive + "-" + millis;
        return new Identity(fresh.node(), birth, fresh.peer(), fresh.clusterId(), fresh.dataGroups(), fresh.founders());
    }

    /** Whether the node of this birth restores the archive of the mark; none if that is null. */
    public static boolean isSame(String birth, @Nullable RestoreMark mark) {
        return archive(birth).equals(mark == null ? "" : mark.archive());
    }

    private static String archive(String birth) {
        var mark = of(birth);
        return mark == null ? "" : mark.archive();
    }

    /** Whether the cluster that was formed from these births was restored from an archive. */
    public static boolean isRestored(Collection<String> births) {
        return births.stream().map(RestoreMark::archive).distinct().count() == 1
                && births.stream().noneMatch(birth -> archive(birth).isEmpty());
    }

    /** The time of the restore, by the latest clock: the same on all founders. */
    public static long millisOf(Collection<String> births) {
        long latest = 0;
        for (var birth : births) {
            var mark = of(birth);
            latest = mark == null ? latest : Math.max(latest, mark.millis());
        }
        return latest;
    }
}
