package io.holdfast.spring;

import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.Charset;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.AbstractMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.springframework.util.ClassUtils;
import org.springframework.util.LinkedCaseInsensitiveMap;
import org.springframework.util.LinkedMultiValueMap;

/** The types of the JDK and of Spring that can always be cached. Their values are built through public APIs only. */
final class BuiltInValueTypes {

    private static final Map<Class<?>, ValueType> BY_CLASS = new HashMap<>();
    private static final Map<String, ValueType> BY_NAME = new HashMap<>();

    /** Supertypes of the JDK's non-public classes, most specific first, each with the class that stands in for them. */
    private static final List<Map.Entry<Class<?>, Class<?>>> SUBSTITUTES = List.of(
            Map.entry(EnumSet.class, EnumSet.class),
            Map.entry(SortedSet.class, TreeSet.class),
            Map.entry(Set.class, LinkedHashSet.class),
            Map.entry(Queue.class, LinkedList.class),
            Map.entry(Collection.class, ArrayList.class),
            Map.entry(SortedMap.class, TreeMap.class),
            Map.entry(Map.class, LinkedHashMap.class),
            Map.entry(Map.Entry.class, AbstractMap.SimpleEntry.class),
            Map.entry(ZoneId.class, ZoneId.class),
            Map.entry(TimeZone.class, TimeZone.class),
            Map.entry(Charset.class, Charset.class));

    static {
        addScalars();
        addTimes();
        addHolders();
        addCollections();
        addMaps();
        if (ClassUtils.isPresent("org.springframework.data.domain.Page", BuiltInValueTypes.class.getClassLoader())) {
            SpringDataValueTypes.all().forEach(BuiltInValueTypes::register);
        }
    }

    private BuiltInValueTypes() {}

    /** Returns the type of a value, or null if it is not built in. */
    static ValueType of(Object value) {
        var type = value.getClass();
        var exact = BY_CLASS.get(type);
        if (exact != null || !isJdk(type)) {
            return exact;
        }
        boolean isPublic =
                Modifier.isPublic(type.getModifiers()) && type.getModule().isExported(type.getPackageName());
        if (!isPublic || value instanceof ConcurrentHashMap.KeySetView) {
            for (var substitute : SUBSTITUTES) {
                if (substitute.getKey().isInstance(value)) {
                    return BY_CLASS.get(substitute.getValue());
                }
            }
        }
        return null;
    }

    /** Returns the type with the given name, or null if it is not built in. */
    static ValueType named(String name) {
        return BY_NAME.get(name);
    }

    static boolean isJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
    }

    private static void addScalars() {
        scalar(Byte.class, Byte::valueOf);
        scalar(Short.class, Short::valueOf);
        scalar(Long.class, Long::valueOf);
        scalar(Float.class, Float::valueOf);
        scalar(Double.class, Double::valueOf);
        scalar(BigInteger.class, BigInteger::new);
        scalar(BigDecimal.class, BigDecimal::new);
        scalar(Character.class, text -> text.charAt(0));
        scalar(UUID.class, UUID::fromString);
        scalar(URI.class, URI::create);
        scalar(Currency.class, Currency::getInstance);
        scalar(Charset.class, Charset::forName);
        scalar(Locale.class, Locale::toLanguageTag, Locale::forLanguageTag);
        scalar(byte[].class, Base64.getEncoder()::encodeToString, Base64.getDecoder()::decode);
        wrapper(BitSet.class, byte[].class, BitSet::toByteArray, BitSet::valueOf);
    }

    private static void addTimes() {
        scalar(Instant.class, Instant::parse);
        scalar(Period.class, Period::parse);
        scalar(Duration.class, Duration::parse);
        scalar(LocalDate.class, LocalDate::parse);
        scalar(LocalTime.class, LocalTime::parse);
        scalar(LocalDateTime.class, LocalDateTime::parse);
        scalar(OffsetTime.class, OffsetTime::parse);
        scalar(OffsetDateTime.class, OffsetDateTime::parse);
        scalar(ZonedDateTime.class, ZonedDateTime::parse);
        scalar(YearMonth.class, YearMonth::parse);
        scalar(MonthDay.class, MonthDay::parse);
        scalar(ZoneId.class, ZoneId::of);
        scalar(ZoneOffset.class, ZoneOffset::of);
        scalar(TimeZone.class, TimeZone::getID, TimeZone::getTimeZone);
        wrapper(Year.class, Integer.class, Year::getValue, Year::of);
        wrapper(Date.class, Long.class, Date::getTime, Date::new);
        wrapper(Time.class, Long.class, Time::getTime, Time::new);
        wrapper(java.sql.Date.class, Long.class, Date::getTime, java.sql.Date::new);
        wrapper(Timestamp.class, Instant.class, Timestamp::toInstant, Timestamp::from);
    }

    private static void addHolders() {
        wrapper(AtomicInteger.class, Integer.class, AtomicInteger::get, AtomicInteger::new);
        wrapper(AtomicLong.class, Long.class, AtomicLong::get, AtomicLong::new);
        add(
                Optional.class,
                value -> ((Optional<?>) value).stream().toList(),
                parts -> parts.stream().findFirst());
        add(
                OptionalInt.class,
                value -> value.stream().boxed().toList(),
                parts -> parts.stream().mapToInt(Integer.class::cast).findFirst());
        add(
                OptionalLong.class,
                value -> value.stream().boxed().toList(),
                parts -> parts.stream().mapToLong(Long.class::cast).findFirst());
        add(
                OptionalDouble.class,
                value -> value.stream().boxed().toList(),
                parts -> parts.stream().mapToDouble(Double.class::cast).findFirst());
        add(
                AbstractMap.SimpleEntry.class,
                Map.Entry.class,
                entry -> Arrays.asList(entry.getKey(), entry.getValue()),
                parts -> new AbstractMap.SimpleEntry<>(parts.get(0), parts.get(1)));
        add(
                AbstractMap.SimpleImmutableEntry.class,
                entry -> Arrays.asList(entry.getKey(), entry.getValue()),
                parts -> new AbstractMap.SimpleImmutableEntry<>(parts.get(0), parts.get(1)));
        constant("naturalOrder", Comparator.naturalOrder());
        constant("reverseOrder", Comparator.reverseOrder());
        constant("caseInsensitiveOrder", String.CASE_INSENSITIVE_ORDER);
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // element types are known only at run time
    private static void addCollections() {
        collection(ArrayList.class, unused -> new ArrayList<>());
        collection(LinkedList.class, unused -> new LinkedList<>());
        collection(ArrayDeque.class, unused -> new ArrayDeque<>());
        collection(Vector.class, unused -> new Vector<>());
        collection(CopyOnWriteArrayList.class, unused -> new CopyOnWriteArrayList<>());
        collection(CopyOnWriteArraySet.class, unused -> new CopyOnWriteArraySet<>());
        collection(HashSet.class, unused -> new HashSet<>());
        collection(LinkedHashSet.class, unused -> new LinkedHashSet<>());
        collection(TreeSet.class, order -> new TreeSet<>((Comparator) order));
        collection(ConcurrentSkipListSet.class, order -> new ConcurrentSkipListSet<>((Comparator) order));
        collection(EnumSet.class, sample -> EnumSet.noneOf(((Enum) sample).getDeclaringClass()));
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // key and value types are known only at run time
    private static void addMaps() {
        map(HashMap.class, unused -> new HashMap<>());
        map(LinkedHashMap.class, unused -> new LinkedHashMap<>());
        map(Hashtable.class, unused -> new Hashtable<>());
        map(ConcurrentHashMap.class, unused -> new ConcurrentHashMap<>());
        map(TreeMap.class, order -> new TreeMap<>((Comparator) order));
        map(ConcurrentSkipListMap.class, order -> new ConcurrentSkipListMap<>((Comparator) order));
        map(EnumMap.class, sample -> new EnumMap(((Enum) sample).getDeclaringClass()));
        map(LinkedMultiValueMap.class, unused -> new LinkedMultiValueMap());
        map(LinkedCaseInsensitiveMap.class, locale -> new LinkedCaseInsensitiveMap((Locale) locale));
    }

    /** Returns what is needed to create an empty container of the same kind. It is stored as the first part. */
    private static Object factoryArgument(Object container) {
        if (container instanceof SortedSet<?> set) {
            return set.comparator();
        }
        if (container instanceof SortedMap<?, ?> map) {
            return map.comparator();
        }
        if (container instanceof EnumSet<?> set) {
            return (set.isEmpty() ? EnumSet.complementOf(set) : set).iterator().next();
        }
        if (container instanceof EnumMap<?, ?> map) {
            if (map.isEmpty()) {
                throw new IllegalArgumentException("the key type of an empty EnumMap is unknown; use Map.of() instead");
            }
            return map.keySet().iterator().next();
        }
        return container instanceof LinkedCaseInsensitiveMap<?> map ? map.getLocale() : null;
    }

    private static void collection(Class<?> type, Function<Object, Collection<Object>> factory) {
        add(
                type,
                Object.class,
                value -> {
                    var parts = new ArrayList<>();
                    parts.add(factoryArgument(value));
                    parts.addAll((Collection<?>) value);
                    return parts;
                },
                parts -> {
                    var collection = factory.apply(parts.get(0));
                    collection.addAll(parts.subList(1, parts.size()));
                    requireRestored(collection.size() == parts.size() - 1, type);
                    return collection;
                });
    }

    private static void map(Class<?> type, Function<Object, Map<Object, Object>> factory) {
        add(
                type,
                Object.class,
                value -> {
                    var parts = new ArrayList<>();
                    parts.add(factoryArgument(value));
                    ((Map<?, ?>) value).forEach((key, mapped) -> Collections.addAll(parts, key, mapped));
                    return parts;
                },
                parts -> {
                    var map = factory.apply(parts.get(0));
                    for (int i = 1; i < parts.size(); i += 2) {
                        map.put(parts.get(i), parts.get(i + 1));
                    }
                    requireRestored(map.size() == parts.size() / 2, type);
                    return map;
                });
    }

    private static <T> void scalar(Class<T> type, Function<String, T> parse) {
        scalar(type, Object::toString, parse);
    }

    private static <T> void scalar(Class<T> type, Function<T, String> format, Function<String, T> parse) {
        Function<T, String> checked = value -> {
            var text = format.apply(value);
            requireRestored(Objects.deepEquals(value, parse.apply(text)), type);
            return text;
        };
        wrapper(type, String.class, checked, parse);
    }

    private static void requireRestored(boolean isRestored, Class<?> type) {
        if (!isRestored) {
            throw new IllegalArgumentException("this " + type.getName() + " cannot be restored exactly");
        }
    }

    private static <T, P> void wrapper(Class<T> type, Class<P> part, Function<T, P> unwrap, Function<P, T> wrap) {
        add(type, value -> List.of(unwrap.apply(value)), parts -> wrap.apply(part.cast(parts.get(0))));
    }

    private static void constant(String name, Object constant) {
        register(constant.getClass(), new ValueType(name, value -> List.of(), parts -> constant));
    }

    private static <T> void add(Class<T> type, Function<T, Collection<?>> split, Function<List<Object>, Object> join) {
        add(type, type, split, join);
    }

    private static <T> void add(
            Class<?> type, Class<T> supertype, Function<T, Collection<?>> split, Function<List<Object>, Object> join) {
        register(type, ValueType.of(type.getTypeName(), supertype, split, join));
    }

    private static void register(Class<?> type, ValueType valueType) {
        BY_CLASS.put(type, valueType);
        BY_NAME.put(valueType.name(), valueType);
    }
}
