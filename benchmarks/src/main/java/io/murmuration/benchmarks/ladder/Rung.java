package io.murmuration.benchmarks.ladder;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** A service's features: a first one with all before it, and single ones after plus signs, as in "shards+expiry". */
record Rung(String name, Set<Feature> features) {
    enum Feature {
        PLAIN,
        HEAP,
        DISK,
        KEY,
        SHARDS,
        INDEX,
        EVENT,
        HTTP,
        EXPIRY,
        /** The accounts are rows of a table, which belong to 100 entities. */
        ROWS
    }

    static Rung of(String name) {
        List<Feature> named =
                Stream.of(name.split("\\+", -1)).map(Rung::feature).toList();
        Set<Feature> features = EnumSet.range(Feature.PLAIN, named.get(0));
        features.addAll(named);
        if (features.contains(Feature.EXPIRY)) {
            features.add(Feature.KEY);
        }
        if (!features.contains(Feature.HEAP)
                && !Set.of(Feature.PLAIN, Feature.KEY, Feature.HTTP, Feature.EXPIRY)
                        .containsAll(features)) {
            throw new IllegalArgumentException(name + " needs entities. Start it with heap or disk.");
        }
        return new Rung(name, features);
    }

    private static Feature feature(String name) {
        return Stream.of(Feature.values())
                .filter(feature -> feature.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("\"" + name + "\" is not one of "
                        + List.of(Feature.values()).toString().toLowerCase(Locale.ROOT) + "."));
    }

    boolean has(Feature feature) {
        return features.contains(feature);
    }
}
