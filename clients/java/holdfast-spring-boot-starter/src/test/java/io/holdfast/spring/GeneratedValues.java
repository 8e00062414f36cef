package io.holdfast.spring;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Currency;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.SliceImpl;
import org.springframework.data.domain.Sort;

/** Generates nested values from a seed. Every value has a meaningful {@code equals} method. */
final class GeneratedValues {

    record Box<T>(T content) {}

    record Account(long id, List<Object> roles, OffsetDateTime opened) {}

    /** Keeps a sorted map from being compared with maps of other key types, whose {@code equals} would throw. */
    record Index(TreeMap<Long, Object> entries) {}

    enum Status {
        OPEN,
        CLOSED {}
    }

    /** Has neither getters nor a default constructor. */
    static final class Opaque {
        private final Object state;
        private final int count;

        Opaque(Object state, int count) {
            this.state = state;
            this.count = count;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Opaque that && Objects.equals(state, that.state) && count == that.count;
        }

        @Override
        public int hashCode() {
            return count;
        }
    }

    static final long SEED = Long.getLong("seed", 1);

    private final Random random;

    GeneratedValues(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
    }

    Object value(int depth) {
        if (depth == 0) {
            return scalar();
        }
        var items = list(() -> value(random.nextInt(depth)));
        var map = new HashMap<>();
        items.forEach(item -> map.put(value(random.nextInt(depth)), item));
        return switch (random.nextInt(9)) {
            case 0 -> pick(items, List.copyOf(items), new LinkedList<>(items), items.subList(0, items.size() / 2));
            case 1 -> pick(new HashSet<>(items), Set.copyOf(items), map.keySet(), new CopyOnWriteArraySet<>(items));
            case 2 -> pick(map, Map.copyOf(map), new ConcurrentHashMap<>(map), Collections.unmodifiableMap(map));
            case 3 -> pick(new EnumMap<>(Map.of(Status.CLOSED, items)), new Index(new TreeMap<>(Map.of(7L, map))));
            case 4 -> pick(items.stream().findFirst(), Map.entry(scalar(), map), Arrays.asList(null, map));
            case 5 -> pick(new Box<>(map), new Box<>(null), new Opaque(items, random.nextInt()));
            case 6 -> new Account(random.nextLong(), items, time().toOffsetDateTime());
            case 7 -> pick(new PageImpl<>(items), new PageImpl<>(items, pageable(), random.nextInt(20)));
            default -> new SliceImpl<>(items, pageable(), random.nextBoolean());
        };
    }

    /** Returns a key made of few, similar-looking parts, so that collisions are likely. */
    Object key(int depth) {
        if (depth == 0) {
            return pick(
                    "1",
                    1L,
                    '1',
                    BigDecimal.ONE,
                    new Date(1),
                    "",
                    "[]",
                    "[\"1\"]",
                    "null",
                    "?",
                    "\ud83d",
                    "OPEN",
                    Status.OPEN,
                    true,
                    "true");
        }
        var items = list(() -> key(random.nextInt(depth)));
        return pick(
                items,
                new SimpleKey(items.toArray()),
                new LinkedHashSet<>(items),
                items.stream().findFirst(),
                new Box<>(items),
                Map.of(key(0), items),
                Arrays.asList(key(0), null),
                pageable());
    }

    private Object scalar() {
        long bits = random.nextLong();
        var time = time();
        return switch (random.nextInt(7)) {
            case 0 -> pick(bits, (int) bits, (short) bits, (byte) bits, (char) bits, bits > 0, bits % 9);
            case 1 ->
                pick(
                        Double.longBitsToDouble(bits),
                        Float.intBitsToFloat((int) bits),
                        Double.NaN,
                        -0.0,
                        BigInteger.valueOf(bits).pow(2),
                        BigDecimal.valueOf(bits, random.nextInt(-30, 30)));
            case 2 ->
                list(() -> pick('a', '"', '\\', '\0', '\ud83d', '\ude00', (char) bits)).stream()
                        .map(Object::toString)
                        .collect(Collectors.joining());
            case 3 ->
                pick(
                        time,
                        time.toInstant(),
                        time.toLocalDate(),
                        time.toLocalTime(),
                        time.toLocalDateTime(),
                        time.toOffsetDateTime().toOffsetTime(),
                        time.getZone(),
                        time.getOffset(),
                        time.getMonth());
            case 4 ->
                pick(
                        Year.from(time),
                        YearMonth.from(time),
                        MonthDay.from(time),
                        Duration.ofNanos(bits),
                        Period.ofDays((int) bits),
                        new Date(bits),
                        new java.sql.Date(bits),
                        new Time(bits),
                        Timestamp.from(time.toInstant()),
                        TimeZone.getTimeZone(time.getZone()));
            case 5 ->
                pick(
                        new UUID(bits, ~bits),
                        URI.create("urn:id:" + bits),
                        Locale.CANADA_FRENCH,
                        Locale.ROOT,
                        Currency.getInstance("CHF"),
                        StandardCharsets.UTF_8,
                        BitSet.valueOf(new long[] {bits}));
            default ->
                pick(
                        Status.CLOSED,
                        EnumSet.of(Status.OPEN),
                        EnumSet.noneOf(Status.class),
                        OptionalInt.of((int) bits),
                        OptionalLong.empty(),
                        OptionalDouble.of(0.1));
        };
    }

    private ZonedDateTime time() {
        var zone = ZoneId.of((String) pick("Europe/Paris", "Asia/Kathmandu", "UTC", "-03:30"));
        return Instant.ofEpochSecond(random.nextInt(), random.nextInt(1_000_000_000))
                .atZone(zone);
    }

    private Pageable pageable() {
        var sort = (Sort) pick(
                Sort.unsorted(),
                Sort.by("a", "b"),
                Sort.by(Sort.Order.desc("a").ignoreCase()),
                Sort.by(Sort.Order.desc("a").nullsLast()));
        return random.nextInt(4) == 0 ? Pageable.unpaged(sort) : PageRequest.of(random.nextInt(3), 4, sort);
    }

    private List<Object> list(Supplier<Object> element) {
        return Stream.generate(element).limit(random.nextInt(4)).collect(Collectors.toCollection(ArrayList::new));
    }

    private Object pick(Object... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
