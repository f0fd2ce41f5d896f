package io.murmuration.compatibility.samples;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/** Creates records with ordinary or extreme components. Leaves out those that their constructor refuses. */
final class HostileValues {
    private static final Map<Class<?>, List<?>> ORDINARY = Map.of(
            String.class,
            List.of("a", "b"),
            int.class,
            List.of(1, 3),
            long.class,
            List.of(1L, 30L),
            BigDecimal.class,
            List.of(new BigDecimal("9.50")),
            Duration.class,
            List.of(Duration.ofSeconds(1)),
            Instant.class,
            List.of(Instant.EPOCH),
            Optional.class,
            List.of(Optional.empty()),
            UUID.class,
            List.of(new UUID(0, 1)),
            Map.class,
            List.of(Map.of("a", 1), Map.of("b", 1)));

    private static final Map<Class<?>, List<?>> EXTREME = Map.of(
            String.class,
            Arrays.asList(null, "", "x".repeat(300), "x".repeat(20_000), "\ud800", "\udc00a", "\0\r\n\u001b", "%s{}"),
            int.class,
            List.of(0, -1, -1_000, Integer.MIN_VALUE, Integer.MAX_VALUE),
            long.class,
            List.of(0L, -1L, -1_000L, Long.MIN_VALUE, Long.MAX_VALUE, Long.MAX_VALUE / 19 + 1),
            BigDecimal.class,
            Arrays.asList(
                    null, BigDecimal.ZERO, new BigDecimal(-1), new BigDecimal("1e9999"), new BigDecimal("1e-9999")),
            Duration.class,
            Arrays.asList(
                    null,
                    Duration.ZERO,
                    Duration.ofNanos(1),
                    Duration.ofSeconds(Long.MIN_VALUE),
                    Duration.ofSeconds(Long.MAX_VALUE, 999_999_999)),
            Instant.class,
            Arrays.asList(null, Instant.MIN, Instant.MAX),
            Optional.class, // of a text
            Arrays.asList(null, Optional.of(""), Optional.of("x".repeat(20_000)), Optional.of("\ud800")),
            UUID.class,
            Arrays.asList(null, new UUID(0, 0), new UUID(-1, -1)),
            Map.class, // of quantities, by name
            Arrays.asList(
                    null,
                    Map.of(),
                    Map.of("", 1),
                    Map.of("\ud800", 1),
                    Map.of("a", -1),
                    Map.of("a", Integer.MAX_VALUE)));

    /** The first value of each is ordinary. */
    private static final Map<Class<?>, List<?>> CALENDAR = Map.of(
            LocalDate.class, Arrays.asList(LocalDate.of(2020, 1, 2), null, LocalDate.MAX),
            LocalTime.class, Arrays.asList(LocalTime.NOON, null, LocalTime.MAX),
            ZoneId.class, Arrays.asList(ZoneId.of("Europe/Paris"), null, ZoneOffset.MIN));

    private final Random random;
    private final List<Object> replies = new ArrayList<>();

    HostileValues(long seed) {
        random = new Random(seed);
    }

    /** Lets later records use a reply, such as a generated id. */
    void remember(Object reply) {
        replies.add(reply);
    }

    /** A record with ordinary components. */
    Optional<Object> ordinary(Class<?> type) throws ReflectiveOperationException {
        return create(type, ordinaryArguments(type));
    }

    /** A record for each extreme value of each component. Its other components are ordinary. */
    List<Object> hostile(Class<?> type) throws ReflectiveOperationException {
        List<Object> records = new ArrayList<>();
        RecordComponent[] components = type.getRecordComponents();
        for (int at = 0; at < components.length; at++) {
            for (Object extreme : extremesOf(components[at])) {
                Object[] arguments = ordinaryArguments(type);
                arguments[at] = extreme;
                create(type, arguments).ifPresent(records::add);
            }
        }
        return records;
    }

    private List<?> extremesOf(RecordComponent component) throws ReflectiveOperationException {
        if (component.getType().isRecord()) {
            List<Object> records = hostile(component.getType());
            records.add(null);
            return records;
        } else if (component.getType() != List.class) {
            return valuesOf(component.getType(), EXTREME);
        }
        Class<?> element = elementOf(component);
        List<Object> lists = new ArrayList<>(Arrays.asList(
                null, List.of(), Collections.singletonList(null), Collections.nCopies(200, ordinaryElement(element))));
        for (Object extreme : element.isRecord() ? hostile(element) : valuesOf(element, EXTREME)) {
            lists.add(Collections.singletonList(extreme));
        }
        return lists;
    }

    private Object[] ordinaryArguments(Class<?> type) throws ReflectiveOperationException {
        List<Object> arguments = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            arguments.add(
                    component.getType() == List.class
                            ? List.of(ordinaryElement(elementOf(component)))
                            : ordinaryElement(component.getType()));
        }
        return arguments.toArray();
    }

    private Object ordinaryElement(Class<?> type) throws ReflectiveOperationException {
        return type.isRecord() ? ordinary(type).orElseThrow() : ordinaryValue(type);
    }

    private static Class<?> elementOf(RecordComponent list) {
        return (Class<?>) ((ParameterizedType) list.getGenericType()).getActualTypeArguments()[0];
    }

    private Object ordinaryValue(Class<?> type) {
        List<Object> known = replies.stream().filter(type::isInstance).toList();
        List<?> choices = known.isEmpty() ? valuesOf(type, ORDINARY) : known;
        return choices.get(random.nextInt(choices.size()));
    }

    private static List<?> valuesOf(Class<?> type, Map<Class<?>, List<?>> table) {
        List<?> calendar = CALENDAR.get(type);
        if (calendar != null) {
            return table.equals(ORDINARY) ? calendar.subList(0, 1) : calendar;
        }
        List<?> values =
                type.isEnum() ? List.of(type.getEnumConstants()) : table.get(type == Integer.class ? int.class : type);
        if (values == null) {
            throw new AssertionError("A sample has a component of " + type + ". Add values for it to HostileValues.");
        }
        return values;
    }

    private static Class<?>[] componentsOf(Class<?> type) {
        return Stream.of(type.getRecordComponents())
                .map(RecordComponent::getType)
                .toArray(Class<?>[]::new);
    }

    private static Optional<Object> create(Class<?> type, Object[] arguments) throws ReflectiveOperationException {
        Constructor<?> constructor = type.getDeclaredConstructor(componentsOf(type));
        constructor.setAccessible(true);
        try {
            return Optional.of(constructor.newInstance(arguments));
        } catch (InvocationTargetException refused) {
            return Optional.empty();
        }
    }
}
