package io.holdfast.cache.catalog;

import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.catalog.CacheCatalogCommand.Define;
import io.holdfast.cache.catalog.CacheCatalogCommand.Delete;
import io.holdfast.cache.catalog.CacheCatalogResult.Defined;
import io.holdfast.cache.catalog.CacheCatalogResult.Deleted;
import io.holdfast.cache.catalog.CacheCatalogResult.Reason;
import io.holdfast.cache.catalog.CacheCatalogResult.Refused;
import io.holdfast.core.CatalogMachine;
import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Limit;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Stamp;
import io.holdfast.core.Topic;
import io.holdfast.core.UsageReport;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the cache catalog: the name and settings of every cache. The entries are in the data groups,
 * which create and drop their partitions according to this catalog.
 *
 * <p>Invariants (the model tests use the same numbers):
 *
 * <ul>
 * <li>INV-1 the version of a cache grows whenever its settings change, and a cache's birth is its first version;
 * <li>INV-2 the kind of backing store of a cache never changes, nor whether it evicts;
 * <li>INV-3 {@link #changed} is the sequence of the last step that changed anything.
 * </ul>
 */
public final class CacheCatalogMachine extends CatalogMachine<CacheCatalogCommand, CacheName, CacheDefinition> {

    /** Maximum number of caches in a cluster. */
    public static final int CACHES_MAX = 1_000;

    private record Head(long changed, int caches) {}

    public CacheCatalogMachine() {
        super(CacheDefinition.class, CacheDefinition::cache, CacheName::new);
    }

    @Override
    public CommandOutcome<CacheCatalogResult> apply(Stamp at, CacheCatalogCommand command) {
        return switch (command) {
            case Define define -> define(at, define);
            case Delete delete -> delete(at, delete);
        };
    }

    private CommandOutcome<CacheCatalogResult> define(Stamp at, Define command) {
        var old = find(command.cache());
        if (!holds(command.ifVersion(), old)) {
            return refused(Reason.VERSION_DIFFERS);
        }
        if (old == null && count() >= CACHES_MAX) {
            return refused(Reason.CACHES_MAX);
        }
        if (old == null && isExhausted(command.quota())) {
            return refused(Reason.QUOTA);
        }
        var fixed = old == null ? null : fixedSetting(old.settings(), command.settings());
        if (fixed != null) {
            return refused(fixed);
        }
        if (old != null && old.settings().equals(command.settings())) {
            return CommandOutcome.of(new Defined(old.birth(), old.version(), false));
        }
        long birth = old == null ? at.sequence() : old.birth();
        put(
                at,
                new CacheDefinition(
                        command.cache(), command.settings(), birth, at.sequence(), creatorOf(old, command.quota())));
        return CommandOutcome.of(
                new Defined(birth, at.sequence(), old == null),
                new CacheCatalogEvent.Defined(command.cache(), at.sequence(), old == null));
    }

    /** Why a cache cannot change to the new settings; null if it can. */
    private static @Nullable Reason fixedSetting(CacheSettings old, CacheSettings next) {
        if (old.backing() != next.backing()) {
            return Reason.BACKING_FIXED;
        }
        return old.evicts() == next.evicts() ? null : Reason.EVICTION_FIXED;
    }

    private CommandOutcome<CacheCatalogResult> delete(Stamp at, Delete command) {
        var old = find(command.cache());
        if (old == null) {
            return refused(Reason.NO_CACHE);
        }
        if (!holds(command.ifVersion(), old)) {
            return refused(Reason.VERSION_DIFFERS);
        }
        remove(at, command.cache());
        return CommandOutcome.of(new Deleted(old.birth()), new CacheCatalogEvent.Deleted(command.cache(), old.birth()));
    }

    private static CommandOutcome<CacheCatalogResult> refused(Reason reason) {
        return CommandOutcome.of(new Refused(reason));
    }

    @Override
    public void save(RowSink rows) {
        rows.put(new Head(changed(), count()));
        saveDefinitions(rows);
    }

    @Override
    public void load(RowSource rows, int version) {
        var head = rows.take(Head.class);
        loadDefinitions(rows, head.changed(), head.caches());
    }

    @Override
    public Topic changes() {
        return new CacheCatalogEvent.CacheCatalogTopic();
    }

    @Override
    public void reportUsage(UsageReport report) {
        reportCount(report, Limit.CACHES, CACHES_MAX);
    }
}
