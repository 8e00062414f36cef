package io.holdfast.caching;

import io.holdfast.caching.Parent.Child;
import jakarta.persistence.FetchType;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.springframework.test.util.ReflectionTestUtils;

/** The fields of {@link Parent}. They are mapped in XML, because annotations would need classes for each combination. */
enum Association {
    LIST("list"),
    COLLECTION("collection"),
    SET("set"),
    SORTED_SET("sortedSet"),
    MAP("map"),
    SORTED_MAP("sortedMap"),
    TO_ONE("one");

    private static final String MAPPING = """
            <entity-mappings xmlns="https://jakarta.ee/xml/ns/persistence/orm" version="3.1">
              <entity class="io.holdfast.caching.Parent" name="Parent" access="FIELD">
                <attributes><id name="id"/>%s%s</attributes>
              </entity>
              <entity class="io.holdfast.caching.Parent$Child" name="Child" access="FIELD">
                <attributes><id name="id"/><basic name="name"><column length="2000000"/></basic>%s</attributes>
              </entity>
            </entity-mappings>""";

    final String field;

    Association(String field) {
        this.field = field;
    }

    /** Creates a database in which the parents 1 and 2 have three children each, or one for {@link #TO_ONE}. */
    SessionFactory createDatabase(FetchType fetch, boolean isTwoWay) {
        var unmapped = Stream.of(values())
                .filter(other -> other != this)
                .map(other -> "<transient name='" + other.field + "'/>")
                .collect(Collectors.joining());
        var xml = MAPPING.formatted(
                forward(fetch, isTwoWay), unmapped, isTwoWay ? backward() : "<transient name='parent'/>");
        var database = openDatabase(
                new Configuration().addInputStream(new ByteArrayInputStream(xml.getBytes(StandardCharsets.UTF_8))));
        var rows = this == TO_ONE
                ? List.of(
                        "insert into Child (id, name) select x, 'child ' || x from system_range(1, 2)",
                        "insert into Parent (id, one_id) values (1, 1), (2, 2)")
                : List.of(
                        "insert into Parent (id) values 1, 2",
                        "insert into Child (id, name, parent_id) select x, 'child ' || x, (x + 2) / 3 from system_range(1, 6)");
        database.inTransaction(session ->
                rows.forEach(sql -> session.createNativeMutationQuery(sql).executeUpdate()));
        return database;
    }

    /** Creates a database with empty tables for the mappings. */
    static SessionFactory openDatabase(Configuration mappings) {
        return mappings.setProperty("jakarta.persistence.jdbc.url", "jdbc:h2:mem:" + UUID.randomUUID())
                .setProperty("hibernate.hbm2ddl.auto", "create-only")
                .setProperty("hibernate.generate_statistics", "true")
                .setProperty("hibernate.session.events.log", "false")
                .buildSessionFactory();
    }

    private String forward(FetchType fetch, boolean isTwoWay) {
        if (this == TO_ONE) {
            return "<one-to-one name='one' fetch='%s'/>".formatted(fetch);
        }
        return "<one-to-many name='%s' fetch='%s' %s>%s%s</one-to-many>"
                .formatted(
                        field,
                        fetch,
                        isTwoWay ? "mapped-by='parent'" : "",
                        this == MAP || this == SORTED_MAP ? "<map-key name='id'/>" : "",
                        isTwoWay ? "" : "<join-column name='parent_id'/>");
    }

    private String backward() {
        return this == TO_ONE ? "<one-to-one name='parent' mapped-by='one'/>" : "<many-to-one name='parent'/>";
    }

    Object of(Parent parent) {
        return ReflectionTestUtils.getField(parent, field);
    }

    /** Returns the names of the children, in the order of the association. */
    List<String> names(Parent parent) {
        var value = of(parent) instanceof Map<?, ?> map ? map.values() : of(parent);
        var children = value instanceof Collection<?> many ? many : List.of(value);
        return children.stream().map(child -> ((Child) child).getName()).toList();
    }
}
