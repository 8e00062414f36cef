package io.holdfast.core;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state of a catalog: definitions by name, with versions. Each catalog has its own commands, and decides which
 * changes it allows.
 *
 * @param <C> its commands
 * @param <K> the names
 * @param <D> the definitions, which are also the rows of its snapshots
 */
public abstract class CatalogMachine<
                C extends Command, K extends ResourceName<K>, D extends Record & CatalogMachine.Definition>
        implements Machine<C>, MetadataMachine {

    /** A named entry of a catalog. */
    public interface Definition {

        /** The sequence number of the definition's last change. */
        long version();

        /** The principal whose {@link Quota} the definition counts towards; null if there is none. */
        default @Nullable String creator() {
            return null;
        }
    }

    private static final int ROW_HEAP_BYTES = 300;

    private final NavigableMap<K, D> definitions = new TreeMap<>();
    private final CreatorCounts creators = new CreatorCounts();
    private final Class<D> type;
    private final Function<D, K> nameOf;
    private final Function<String, K> newName;
    private long changed;

    protected CatalogMachine(Class<D> type, Function<D, K> nameOf, Function<String, K> newName) {
        this.type = type;
        this.nameOf = nameOf;
        this.newName = newName;
    }

    /** Whether a version condition of a command holds for the given definition, which is null if it does not exist. */
    protected static boolean holds(long ifVersion, @Nullable Definition old) {
        return ifVersion == Command.ANY_VERSION || ifVersion == (old == null ? Command.NO_VERSION : old.version());
    }

    /** Whether the quota forbids another definition. */
    protected final boolean isExhausted(@Nullable Quota quota) {
        return creators.isExhausted(quota);
    }

    /** The creator of the definition that replaces {@code old}: changing the settings does not transfer it. */
    protected static @Nullable String creatorOf(@Nullable Definition old, @Nullable Quota quota) {
        if (old != null) {
            return old.creator();
        }
        return quota == null ? null : quota.principal();
    }

    /** Adds the definition, or replaces the one of this name. */
    protected final void put(Stamp at, D definition) {
        store(definition);
        changed = at.sequence();
    }

    private void store(D definition) {
        // A replacement has the same creator.
        if (definitions.put(nameOf.apply(definition), definition) == null) {
            creators.add(definition.creator());
        }
    }

    protected final void remove(Stamp at, K name) {
        var removed = definitions.remove(name);
        if (removed != null) {
            creators.remove(removed.creator());
        }
        changed = at.sequence();
    }

    public final @Nullable D find(K name) {
        return definitions.get(name);
    }

    /** Lists the definitions whose names begin with {@code prefix}, by name, starting after {@code after}. */
    public final List<D> list(String prefix, @Nullable K after, int limit) {
        return PrefixScan.of(definitions, prefix, after, newName).limit(limit).toList();
    }

    public final int count() {
        return definitions.size();
    }

    /** Reports the size of the catalog, and attributes it to the principal that has created the most definitions. */
    protected final void reportCount(UsageReport report, Limit limit, int max) {
        report.add(limit, creators.largest(), count(), max);
    }

    /** The log sequence of the last command that changed the catalog; 0 if none did. */
    public final long changed() {
        return changed;
    }

    @Override
    public final long revision() {
        return changed;
    }

    @Override
    public final long heapBytes() {
        return (long) definitions.size() * ROW_HEAP_BYTES;
    }

    /** Writes the rows of all definitions, in order of name. */
    protected final void saveDefinitions(RowSink rows) {
        definitions.values().forEach(rows::put);
    }

    /**
     * Reads the rows that {@link #saveDefinitions} wrote, given the values of {@link #changed} and {@link #count} at
     * that time.
     */
    protected final void loadDefinitions(RowSource rows, long changedAt, int count) {
        changed = changedAt;
        for (int left = count; left > 0; left--) {
            store(rows.take(type));
        }
    }
}
