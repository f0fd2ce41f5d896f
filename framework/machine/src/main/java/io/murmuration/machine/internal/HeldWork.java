package io.murmuration.machine.internal;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The kinds of an application's work that do not start while their group's stored hold or {@value #KEY} names them. */
public enum HeldWork {
    /** The timers that folds have scheduled. */
    TIMERS(1),
    /** The effects that have a handler. */
    EFFECTS(2),
    /** All projections. */
    PROJECTIONS(4);

    /** The setting. */
    public static final String KEY = "murmuration.hold";

    /** Every kind. */
    public static final Set<HeldWork> ALL = Set.of(values());

    private final int bit;

    HeldWork(int bit) {
        this.bit = bit;
    }

    /** Marks the state of a group that belongs to the framework, so that nothing of it is held. */
    public interface Exempt {}

    /**
     * Reads the unwrapped value of the setting. A system property or a variable gives it as comma-separated text, or as
     * numbered keys.
     *
     * @throws IllegalArgumentException if it names anything else
     */
    public static Set<HeldWork> parse(Object setting) {
        Object value = setting instanceof Map<?, ?> numbered && areNumbers(numbered.keySet())
                ? numbered.values().stream().toList()
                : setting;
        Set<HeldWork> held = EnumSet.noneOf(HeldWork.class);
        for (String word : value.toString().split("[\\s,\\[\\]\"]+", -1)) {
            HeldWork kind = named(word);
            if (kind != null) {
                held.add(kind);
            } else if (!word.isEmpty()) {
                throw new IllegalArgumentException(KEY + " contains \"" + word
                        + "\"; it must list any of timers, effects and projections, or be empty.");
            }
        }
        return Collections.unmodifiableSet(held);
    }

    /** Returns the stored form of some kinds. */
    public static int bits(Set<HeldWork> kinds) {
        return kinds.stream().mapToInt(kind -> kind.bit).sum();
    }

    /** Reverses {@link #bits}. */
    public static Set<HeldWork> ofBits(int bits) {
        return Stream.of(values()).filter(kind -> (bits & kind.bit) != 0).collect(Collectors.toUnmodifiableSet());
    }

    /** Returns the kinds that are in either set. */
    public static Set<HeldWork> union(Set<HeldWork> one, Set<HeldWork> other) {
        return ofBits(bits(one) | bits(other));
    }

    private static boolean areNumbers(Collection<?> keys) {
        return keys.stream().allMatch(key -> key.toString().matches("[0-9]+"));
    }

    private static @Nullable HeldWork named(String word) {
        return Stream.of(values())
                .filter(kind -> kind.word().equals(word))
                .findFirst()
                .orElse(null);
    }

    /** Lists kinds as the setting does. */
    public static String words(Set<HeldWork> kinds) {
        return kinds.stream().sorted().map(HeldWork::word).collect(Collectors.joining(", "));
    }

    /** Its name in the setting and in commands. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
