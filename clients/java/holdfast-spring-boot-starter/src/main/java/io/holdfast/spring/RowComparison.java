package io.holdfast.spring;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.hibernate.event.spi.EventSource;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.ManyToOneType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** Compares many entities of one class with their rows in one query, whereas Hibernate's snapshots need one for each. */
record RowComparison(EventSource session, EntityPersister persister) {

    /** Oracle's limit for a list of values. */
    private static final int IDS_MAX = 1_000;

    /**
     * Returns the IDs of the entities whose rows have not changed, or none if the mapping is not supported.
     *
     * @param loaded the loaded state of each entity, by its ID
     */
    Set<Object> unchanged(Map<Object, Object[]> loaded) {
        var types = persister.getPropertyTypes();
        var properties = IntStream.range(0, types.length)
                .filter(index -> persister.getPropertyUpdateability()[index] && !types[index].isCollectionType())
                .boxed()
                .toList();
        if (persister.hasLazyProperties()
                || !(persister.getIdentifierType() instanceof BasicType)
                || !properties.stream().allMatch(index -> isSelectable(types[index]))) {
            return Set.of();
        }
        var query = "select %s from %s e where id(e) in :ids"
                .formatted(
                        Stream.concat(properties.stream().map(this::selection), Stream.of("id(e)"))
                                .collect(Collectors.joining(", ")),
                        persister.getEntityName());
        return loaded.keySet().stream()
                .gather(Gatherers.windowFixed(IDS_MAX))
                .flatMap(ids ->
                        session
                                .createQuery(query, Object[].class)
                                .setParameterList("ids", ids)
                                .getResultList()
                                .stream())
                .filter(row -> matches(row, properties, loaded.get(row[properties.size()])))
                .map(row -> row[properties.size()])
                .collect(Collectors.toSet());
    }

    private boolean isSelectable(Type type) {
        return switch (type) {
            case ComponentType embeddable -> Stream.of(embeddable.getSubtypes()).allMatch(BasicType.class::isInstance);
            case ManyToOneType reference ->
                reference.isReferenceToPrimaryKey()
                        && reference.getIdentifierOrUniqueKeyType(
                                        session.getFactory().getRuntimeMetamodels())
                                instanceof BasicType;
            default -> type instanceof BasicType;
        };
    }

    private String selection(int property) {
        var path = "e." + persister.getPropertyNames()[property];
        return persister.getPropertyTypes()[property].isEntityType() ? "id(" + path + ")" : path;
    }

    private boolean matches(Object[] row, List<Integer> properties, Object @Nullable [] loaded) {
        return loaded != null
                && IntStream.range(0, properties.size()).allMatch(column -> {
                    var type = persister.getPropertyTypes()[properties.get(column)];
                    var value = loaded[properties.get(column)];
                    if (value == null || row[column] == null) {
                        return value == null && row[column] == null;
                    }
                    return type.isEntityType()
                            ? row[column].equals(session.getContextEntityIdentifier(value))
                            : type.isEqual(value, row[column]);
                });
    }
}
