package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.holdfast.spring.GeneratedValues.Box;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.ManagedList;
import org.springframework.util.LinkedCaseInsensitiveMap;

class DefaultCacheCodecTest {

    record Person(String name, LocalDate born) {}

    record Team(List<String> names) {}

    record Doubling(int number) {
        Doubling {
            number *= 2;
        }
    }

    static class Address {
        static final Address UNKNOWN = new Address();
        String town = "Bern";
    }

    static class Counter extends ThreadLocal<Integer> {}

    static class PoBox extends Address {
        int[] numbers = {7};
    }

    static class Login {
        transient String password;
        transient int pin;
        transient List<String> events = new ArrayList<>();
        String token;

        @JsonIgnore
        String getToken() {
            return token;
        }
    }

    @JsonIgnoreProperties("salt")
    record Credentials(
            @JsonIgnore String hash,

            @JsonProperty(access = JsonProperty.Access.WRITE_ONLY)
            String answer,

            String salt) {}

    record User(String name, String password) {}

    record Post(
            @JsonIgnoreProperties({"password", "hibernateLazyInitializer"})
            Object author) {}

    private static final Person ANN = new Person("Ann", LocalDate.of(1999, 12, 31));
    private static final List<String> PACKAGES = List.of("io.holdfast.spring");
    private static final ClassLoader LOADER = DefaultCacheCodecTest.class.getClassLoader();

    private final DefaultCacheCodec codec = new DefaultCacheCodec(PACKAGES, LOADER);

    @SuppressWarnings("unchecked")
    private <T> T copy(T value) {
        return (T) codec.decode(codec.encode(value));
    }

    private String encode(Object value) {
        return new String(codec.encode(value), StandardCharsets.UTF_8);
    }

    private Object decode(String json) {
        return codec.decode(json.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void decodedValueEqualsGeneratedValue() {
        for (long seed = GeneratedValues.SEED; seed < GeneratedValues.SEED + 3000; seed++) {
            var value = new GeneratedValues(seed).value(Math.floorMod(seed, 4));
            var description = "-Dseed=" + seed;
            assertThat(assertDoesNotThrow(() -> copy(value), description))
                    .as(description)
                    .isEqualTo(value);
        }
    }

    @Test
    void restoresArraysAndClassesWithoutEquals() {
        var value =
                new Box<>(new Object[] {new PoBox(), new byte[][] {{1}}, new Person[] {ANN, null}, new float[] {1}});
        assertThat(copy(value))
                .usingRecursiveComparison()
                .withStrictTypeChecking()
                .isEqualTo(value);
    }

    @Test
    void preservesOrderAndLookupRulesOfCollections() {
        assertThat(copy(new TreeSet<>(Set.of(1, 2)).descendingSet())).containsExactly(2, 1);
        assertThat(copy(new LinkedHashSet<>(List.of(3, 1, 2)))).containsExactly(3, 1, 2);
        for (var map : List.<Map<String, Integer>>of(
                new TreeMap<>(String.CASE_INSENSITIVE_ORDER), new LinkedCaseInsensitiveMap<>(Locale.ROOT))) {
            map.put("id", 1);
            assertThat(copy(map).get("ID")).isEqualTo(1);
        }
    }

    @Test
    void replacesLibraryCollectionInFieldDeclaredAsInterface() {
        var names = new ManagedList<String>();
        names.add("Ann");
        assertThat(copy(new Team(names))).isEqualTo(new Team(names));
    }

    @Test
    void rejectsValuesThatCannotBeRestored() {
        var cycle = new ArrayList<>();
        cycle.add(new Box<>(cycle));
        assertThatThrownBy(() -> copy(cycle)).hasMessageContaining("reference cycle");
        assertThatThrownBy(() -> copy(new Doubling(1))).hasMessageContaining("changes the stored components");
        assertThatThrownBy(() -> copy(Address.UNKNOWN)).hasMessageContaining("constant");
        assertThatThrownBy(() -> copy((Runnable) () -> {})).hasMessageContaining("lambda");
        assertThatThrownBy(() -> copy(new Counter())).hasMessageContaining("unsupported JDK class");
        assertThatThrownBy(() -> copy(new EnumMap<>(DayOfWeek.class))).hasMessageContaining("empty EnumMap");
        assertThatThrownBy(() -> copy(Collections.nCopies(100_000, Collections.nCopies(100_000, "text"))))
                .hasMessageContaining("1 MiB");
    }

    @Test
    void objectWithContentsInATransientOrIgnoredFieldIsRefused() {
        assertThat(copy(new Login())).usingRecursiveComparison().isEqualTo(new Login());
        Map.<String, Consumer<Login>>of(
                        "password", login -> login.password = "secret",
                        "pin", login -> login.pin = 7,
                        "events", login -> login.events.add("secret"),
                        "token", login -> login.token = "secret")
                .forEach((field, change) -> {
                    var login = new Login();
                    change.accept(login);
                    assertThatThrownBy(() -> encode(List.of(login))).hasMessageContaining("Login." + field);
                });
        Map.of(
                        "hash", new Credentials("secret", null, null),
                        "answer", new Credentials(null, "secret", null),
                        "salt", new Credentials(null, null, "secret"))
                .forEach((field, value) -> {
                    assertThatThrownBy(() -> encode(value)).hasMessageContaining("Credentials." + field);
                    assertThatThrownBy(() -> CacheKey.of(value)).hasMessageContaining("Credentials." + field);
                });
    }

    @Test
    void propertyThatAFieldHidesIsNotStored() {
        var user = new User("Ann", "secret");
        for (var author : List.of(
                user,
                List.of(user),
                new User[] {user},
                Optional.of(user),
                Map.of("a", user),
                Map.of("password", "secret"))) {
            assertThatThrownBy(() -> encode(new Post(author))).hasMessageContaining("password is transient or hidden");
        }
        var harmless = new Post(new User("Ann", null));
        assertThat(copy(harmless)).isEqualTo(harmless);
        assertThat(copy(user)).isEqualTo(user);
    }

    @Test
    void formatIsStable() {
        assertThat(encode(ANN))
                .isEqualTo(
                        "[[\"io.holdfast.spring.DefaultCacheCodecTest$Person"
                                + "(java.lang.String name, java.time.LocalDate born)\",\"java.time.LocalDate\"],[0,\"Ann\",[1,\"1999-12-31\"]]]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "java.util.List<java.lang.String> members",
                "java.util.List<java.lang.Long> names",
                "java.util.List<java.lang.String> names, int size"
            })
    void rejectsClassWhoseFieldsHaveChanged(String formerFields) {
        var former = encode(new Team(List.of())).replace("java.util.List<java.lang.String> names", formerFields);
        assertThatThrownBy(() -> decode(former)).hasMessageContaining("have changed");
    }

    /** Spring Data returns such proxies for interface projections. Allowing their package would not help. */
    @Test
    void proxyIsRefusedWithTheAdviceToCacheARecord() {
        var proxy = Proxy.newProxyInstance(LOADER, new Class<?>[] {Runnable.class}, (self, method, arguments) -> null);
        assertThatThrownBy(() -> codec.encode(proxy)).hasMessageContaining("cache a record");
    }

    @Test
    void instantiatesOnlyAllowedClasses() {
        var restricted = new DefaultCacheCodec(List.of("io.holdfast.spr"), LOADER);
        for (var value : List.of(ANN, new Person[] {ANN}, Map.of(ANN, 1), GeneratedValues.Status.OPEN)) {
            assertThatThrownBy(() -> restricted.decode(codec.encode(value)))
                    .hasMessageContaining("holdfast.client.cache.packages");
        }
        assertThatThrownBy(() -> decode("[[\"java.lang.Thread()\"],[0]]")).hasMessageContaining("not an allowed class");
    }
}
