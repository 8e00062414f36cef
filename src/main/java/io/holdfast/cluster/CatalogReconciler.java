package io.holdfast.cluster;

import io.holdfast.core.CatalogMachine;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.core.Primitive;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the data groups that this node leads with a catalog. It runs when the catalog, the feature level or the set
 * of led groups has changed, and once a minute. It compares states, and does not depend on events.
 */
public abstract class CatalogReconciler {

    private static final Duration ROUND = Duration.ofMinutes(1);

    /** The state in which everything was last found to be reconciled. */
    private record Reconciled(long changed, int level, List<DataGroup> led, long atNanos) {

        boolean isStill(long changedNow, int levelNow, List<DataGroup> ledNow) {
            return changed == changedNow
                    && level == levelNow
                    && led.equals(ledNow)
                    && System.nanoTime() - atNanos < ROUND.toNanos();
        }
    }

    private final Logger log = LoggerFactory.getLogger(getClass());
    private final CoordinationGroup coordinationGroup;
    private final Primitive<?, ? extends CatalogMachine<?, ?, ?>> catalog;
    private final Supplier<List<DataGroup>> groups;
    private Reconciled last = new Reconciled(-1, 0, List.of(), 0);

    protected CatalogReconciler(
            CoordinationGroup coordinationGroup,
            Primitive<?, ? extends CatalogMachine<?, ?, ?>> catalog,
            Supplier<List<DataGroup>> groups) {
        this.coordinationGroup = coordinationGroup;
        this.catalog = catalog;
        this.groups = groups;
    }

    /**
     * Returns the corrections that these groups need. Implementations read the groups before the catalog: a shard or
     * partition is created only after its definition, so a missing definition must have been deleted.
     */
    protected abstract List<Runnable> corrections(List<DataGroup> led);

    /** The current feature level if the corrections depend on it; otherwise a constant. */
    protected int featureLevel() {
        return FeatureBound.FIRST;
    }

    /** Reconciles if necessary. Called by one thread. */
    public final void tick() {
        long changed = coordinationGroup.readLocal(catalog, (machine, _) -> machine.changed());
        var led = groups.get().stream().filter(DataGroup::leads).toList();
        int level = featureLevel();
        if (!last.isStill(changed, level, led) && (led.isEmpty() || reconcile(led))) {
            last = new Reconciled(changed, level, led, System.nanoTime());
        }
    }

    /** Makes all corrections; returns whether everything is reconciled now. */
    public final boolean reconcile(List<DataGroup> led) {
        var corrections = corrections(led);
        int done = 0;
        for (var correction : corrections) {
            try {
                correction.run();
                done++;
            } catch (ClusterException | FeatureMissingException e) {
                log.debug("catalog reconciliation failed: {}", e.getMessage());
            }
        }
        if (done > 0) {
            log.info("reconciled with the catalog count={} left={}", done, corrections.size() - done);
        }
        return done == corrections.size();
    }
}
