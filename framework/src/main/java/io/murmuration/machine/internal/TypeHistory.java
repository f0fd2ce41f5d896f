package io.murmuration.machine.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The forms in which a group may have written the types whose parts members cannot compare. A fingerprint is the name
 * of a type, a tilde and a hash. Only this history tells which of two is the newer one. Immutable.
 *
 * @param hashes those of each type, the newest last
 */
public record TypeHistory(Map<String, List<String>> hashes) {

    /** A history without types. */
    public static final TypeHistory EMPTY = new TypeHistory(Map.of());

    /** Stands for all types of a release. It is adopted when no running voter lacks any of them. */
    public static final String RELEASE = "*";

    /** The setting that lets a release return to an earlier form. */
    public static final String OVERRIDE = "murmuration.accept-dropped-fields";

    private static final char SEPARATOR = '~';

    /** Replay depends on it: never change it. */
    private static final int HASHES_MAX = 16;

    /** Sorts the types. */
    public TypeHistory {
        hashes = new TreeMap<>(hashes);
    }

    /** The fingerprint of a type with these fields. */
    public static String fingerprint(String type, String fields) {
        return type + SEPARATOR + Integer.toHexString(fields.hashCode());
    }

    /** The type that a fingerprint describes. */
    public static String typeOf(String fingerprint) {
        return fingerprint.substring(0, fingerprint.lastIndexOf(SEPARATOR));
    }

    private static String hashOf(String fingerprint) {
        return fingerprint.substring(fingerprint.lastIndexOf(SEPARATOR) + 1);
    }

    /**
     * The fingerprints of a release that are not the newest of their types.
     *
     * @param unknown those that the group has yet to adopt
     * @param superseded the earlier ones, each with the newest
     */
    public record Standing(List<String> unknown, Map<String, String> superseded) {}

    /** Compares a release with this history. A return to an earlier {@link #RELEASE} is a rollout like any other. */
    public Standing standingOf(TypeHistory release) {
        List<String> unknown = new ArrayList<>();
        Map<String, String> superseded = new TreeMap<>();
        release.hashes.forEach((type, own) -> {
            List<String> known = hashes.getOrDefault(type, List.of());
            int position = known.indexOf(own.get(0));
            boolean earlier = position < known.size() - 1;
            if (position < 0 || (earlier && type.equals(RELEASE))) {
                unknown.add(type + SEPARATOR + own.get(0));
            } else if (earlier) {
                superseded.put(type + SEPARATOR + own.get(0), type + SEPARATOR + known.get(known.size() - 1));
            }
        });
        return new Standing(unknown, superseded);
    }

    /** Makes these the newest. Those after an earlier one are forgotten, so they are new if they are deployed again. */
    public TypeHistory adopting(Collection<String> fingerprints) {
        Map<String, List<String>> next = new TreeMap<>(hashes);
        for (String each : fingerprints) {
            List<String> known = Stream.concat(
                            next.getOrDefault(typeOf(each), List.of()).stream()
                                    .takeWhile(hash -> !hash.equals(hashOf(each))),
                            Stream.of(hashOf(each)))
                    .toList();
            next.put(typeOf(each), known.subList(Math.max(0, known.size() - HASHES_MAX), known.size()));
        }
        return new TypeHistory(next);
    }
}
