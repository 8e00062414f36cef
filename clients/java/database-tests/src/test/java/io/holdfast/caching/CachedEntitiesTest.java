package io.holdfast.caching;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.HoldfastCacheManager;
import io.holdfast.web.SharedNode;
import jakarta.persistence.FetchType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.cache.Cache;

/** Tests which entities are cached. */
@Timeout(300)
@Isolated("reads the log")
class CachedEntitiesTest {

    enum Loading {
        EAGER,
        LAZY_AND_LOADED,
        UNLOADED_IN_OPEN_SESSION,
        UNLOADED_IN_CLOSED_SESSION
    }

    record Names(List<String> names) {}

    record Children(List<Parent.Child> children) {}

    @AutoClose
    private final Warnings warnings = new Warnings("HoldfastCache");

    @AutoClose
    private final Holdfast holdfast = SharedNode.get().client().build();

    @AutoClose
    private SessionFactory database;

    private final HoldfastCacheManager manager = HoldfastCacheManager.builder(holdfast)
            .packages(List.of("io.holdfast.caching"))
            .build();
    private final Cache cache = manager.getCache("entities");
    private final String keyPrefix = UUID.randomUUID() + "/";
    private final AtomicInteger runs = new AtomicInteger();

    CachedEntitiesTest() throws IOException {}

    @AfterEach
    void stop() {
        manager.destroy();
    }

    static List<Arguments> mappings() {
        var mappings = new ArrayList<Arguments>();
        for (var association : Association.values()) {
            for (var loading : Loading.values()) {
                mappings.add(Arguments.of(association, loading, false));
                mappings.add(Arguments.of(association, loading, true));
            }
        }
        return mappings;
    }

    @ParameterizedTest(name = "{0}, {1}, two-way: {2}")
    @MethodSource("mappings")
    void entityIsCachedOrRefusedWithARemedy(Association association, Loading loading, boolean isTwoWay) {
        database = association.createDatabase(loading == Loading.EAGER ? FetchType.EAGER : FetchType.LAZY, isTwoWay);
        Function<Session, Parent> query = session -> switch (loading) {
            case EAGER, UNLOADED_IN_OPEN_SESSION -> session.find(Parent.class, 1L);
            case UNLOADED_IN_CLOSED_SESSION -> database.fromSession(other -> other.find(Parent.class, 1L));
            case LAZY_AND_LOADED -> {
                var parent = session.find(Parent.class, 1L);
                Hibernate.initialize(association.of(parent));
                yield parent;
            }
        };
        Function<Session, Names> record = session -> new Names(association.names(session.find(Parent.class, 1L)));
        var expected = database.fromSession(record).names();
        long uncachedRows = rowsReadBy(() -> database.fromSession(query));

        cached("parent", query);
        assertThat(rowsReadBy(() -> cached("parent", query))).isLessThanOrEqualTo(uncachedRows);

        boolean isUnloaded =
                loading == Loading.UNLOADED_IN_OPEN_SESSION || loading == Loading.UNLOADED_IN_CLOSED_SESSION;
        if (isTwoWay || isUnloaded) {
            assertThat(runs).hasValue(2);
            assertThat(warnings.messages())
                    .singleElement()
                    .asString()
                    .contains(isUnloaded ? "is not loaded" : "reference cycle", "cache a record");
            var remedied = cached("record", record);
            assertThat(cached("record", record)).isEqualTo(remedied);
            assertThat(runs).hasValue(3);
        } else {
            assertThat(association.names(cached("parent", query))).containsExactlyInAnyOrderElementsOf(expected);
            assertThat(runs).hasValue(1);
            assertThat(warnings.messages()).isEmpty();
        }
    }

    @Test
    void persistentCollectionIsCachedOutsideItsEntityAndKeepsItsOrder() {
        database = Association.LIST.createDatabase(FetchType.EAGER, false);
        var children = database.fromSession(parent(1)).list;
        for (var value : List.of(children, new Children(children), List.of(children))) {
            cache.put(keyPrefix, value);
            assertThat(cache.get(keyPrefix).get()).usingRecursiveComparison().isEqualTo(value);
        }
    }

    @Test
    void comparatorIsNotCachedUnlessTheFieldIsDeclaredAsSorted() {
        database = Association.openDatabase(new Configuration().addAnnotatedClass(Glossary.class));
        database.inTransaction(session -> session.persist(new Glossary()));
        Function<Session, Glossary> query = session -> {
            var glossary = session.find(Glossary.class, 0L);
            Hibernate.initialize(glossary.terms);
            Hibernate.initialize(glossary.pages);
            return glossary;
        };
        cached("1", query);
        var hit = cached("1", query);
        assertThat(runs).hasValue(1);
        assertThat(hit.terms).containsExactly("a", "B");
        assertThat(hit.pages.keySet()).containsExactly("a", "B");
    }

    @Test
    void changedHitCanBeMerged() {
        database = Association.LIST.createDatabase(FetchType.EAGER, false);
        cached("1", parent(1));
        var hit = cached("1", parent(1));
        hit.list.removeIf(child -> child.id == 2);
        database.inTransaction(session -> session.merge(hit));
        assertThat(runs).hasValue(1);
        assertThat(Association.LIST.names(database.fromSession(parent(1))))
                .containsExactlyInAnyOrder("child 1", "child 3");
    }

    private static Function<Session, Parent> parent(long id) {
        return session -> session.find(Parent.class, id);
    }

    /** Calls the cache as a cached method does within a transaction, or with open-in-view. */
    private <T> T cached(String key, Function<Session, T> method) {
        return database.fromSession(session -> cache.get(keyPrefix + key, () -> {
            runs.incrementAndGet();
            return method.apply(session);
        }));
    }

    private long rowsReadBy(Runnable call) {
        database.getStatistics().clear();
        call.run();
        return database.getStatistics().getEntityLoadCount();
    }
}
