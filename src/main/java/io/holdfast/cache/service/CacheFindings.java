package io.holdfast.cache.service;

import static io.holdfast.cache.catalog.CacheCatalogPrimitive.CACHES;

import io.holdfast.cache.CacheQueryResult.PartView;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroups;
import io.holdfast.diagnosis.DiagnosisProperties;
import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSource;
import io.holdfast.diagnosis.FindingSubject;
import io.holdfast.diagnosis.Phrases;
import io.holdfast.web.LocalViews;
import java.util.List;
import java.util.stream.IntStream;
import org.springframework.stereotype.Component;

/** Examines the cache partitions that this node leads. */
@Component
final class CacheFindings implements FindingSource {

    private final CoordinationGroup coordinationGroup;
    private final DataGroups groups;
    private final CacheRouter cacheRouter;
    private final long waitMillisMax;

    CacheFindings(
            CoordinationGroup coordinationGroup,
            DataGroups groups,
            CacheRouter cacheRouter,
            DiagnosisProperties thresholds) {
        this.coordinationGroup = coordinationGroup;
        this.groups = groups;
        this.cacheRouter = cacheRouter;
        waitMillisMax = thresholds.writeBackWait().toMillis();
    }

    @Override
    public List<Finding> findings() {
        if (IntStream.range(0, groups.count())
                .noneMatch(group -> groups.group(group).leads())) {
            return List.of();
        }
        return coordinationGroup.readLocal(CACHES, (catalog, _) -> catalog.list("", null, Integer.MAX_VALUE)).stream()
                .filter(cache -> cache.settings().backing() != CacheSettings.Backing.NONE)
                .flatMap(cache -> LocalViews.led(cacheRouter.statsSources(cache.cache())).stream()
                        .filter(part -> part.oldestDirtyMillis() > waitMillisMax)
                        .map(part -> stalled(cache.cache().value(), part)))
                .toList();
    }

    private Finding stalled(String cache, PartView part) {
        return new Finding(
                        FindingCode.WRITE_BACK_STALLED,
                        FindingSubject.of("cache", cache),
                        "A change of the cache %s has waited %s for %s to write it to Redis."
                                .formatted(cache, Phrases.duration(part.oldestDirtyMillis()), coordinationGroup.node()),
                        "Set holdfast.cache.redis.enabled=true on every node. If it is set, Redis is too slow for the"
                                + " writes.")
                .withWeight(part.oldestDirtyMillis());
    }
}
