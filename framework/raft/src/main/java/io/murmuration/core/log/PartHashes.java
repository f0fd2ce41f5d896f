package io.murmuration.core.log;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.PartNames;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Announces type parts as hashes, and compares them. There is one name for each {@linkplain PartNames#placeOf place},
 * such as {@code :1kq3z9 4f2a 9x01|77b2}. It is neither a part nor a fingerprint.
 */
final class PartHashes {

    private static final String MARK = ":";

    /** The largest prime with four digits in base 36. A hash needs to be unique only within its place. */
    private static final int HASHES = 1_679_609;

    private static final Set<String> NO_VALUE = Set.of(hashOf(PartNames.ABSENT), hashOf(PartNames.NULL));

    private PartHashes() {}

    /** The most informative names that fit into a message. */
    static Set<String> announcementOf(Set<String> types, Set<String> parts) {
        Set<String> plain =
                parts.stream().filter(part -> !PartNames.isForm(part)).collect(Collectors.toSet());
        Set<String> forms = of(parts.stream().filter(PartNames::isForm));
        Set<String> hashed = of(plain.stream());
        return Stream.of(
                        List.of(types, plain, forms),
                        List.of(types, hashed, forms),
                        List.of(types, plain),
                        List.of(types, hashed))
                .map(sets -> sets.stream().flatMap(Set::stream).collect(Collectors.toSet()))
                .filter(names -> !types.isEmpty() && LogSettings.fitsIntoMessage(names))
                .findFirst()
                .orElse(types);
    }

    private static Set<String> of(Stream<String> parts) {
        Map<String, Set<String>> places = new HashMap<>();
        parts.forEach(part ->
                places.computeIfAbsent(placeOf(part), any -> new TreeSet<>()).add(contentOf(part)));
        return places.entrySet().stream()
                .map(place -> place.getKey() + " " + String.join(" ", place.getValue()))
                .collect(Collectors.toSet());
    }

    /**
     * The parts that a member lacks in the places that it announces, and the places that
     * {@linkplain PartNames#conflicts conflict}.
     */
    static Set<String> lacking(Set<String> own, Set<String> announced) {
        List<String> parts = own.stream()
                .filter(name -> name.indexOf(Codec.PART_SEPARATOR) >= 0)
                .toList();
        Map<String, List<String>> ours = parse(of(parts.stream()));
        Map<String, List<String>> theirs = parse(announced);
        Set<String> lacks = new HashSet<>();
        for (String part : parts) {
            List<String> read = theirs.get(placeOf(part));
            if (read != null && !reads(read, contentOf(part))) {
                lacks.add(part);
                List<String> written = ours.getOrDefault(placeOf(part), List.of());
                if (PartNames.isForm(part)
                        && !NO_VALUE.contains(contentOf(part))
                        && read.stream().anyMatch(form -> !NO_VALUE.contains(form) && !reads(written, form))) {
                    lacks.add(PartNames.placeOf(part));
                }
            }
        }
        return lacks;
    }

    /** The own fields of each type in which a member requires a field that this release does not have. */
    static Set<String> incomplete(Set<String> own, Set<String> announced) {
        Map<String, List<String>> theirs = parse(announced);
        Set<String> types = new HashSet<>();
        for (String field : announced) {
            List<String> forms = field.indexOf(Codec.PART_SEPARATOR) < 0 || own.contains(field)
                    ? null
                    : theirs.get(placeOf(PartNames.ofForm(field, "")));
            if (forms != null && !reads(forms, hashOf(PartNames.ABSENT))) {
                types.add(PartNames.placeOf(field));
            }
        }
        return own.stream()
                .filter(part -> !PartNames.isForm(part) && !types.contains(part))
                .filter(part -> types.contains(PartNames.placeOf(part)))
                .collect(Collectors.toSet());
    }

    private static boolean reads(List<String> known, String form) {
        return known.stream().anyMatch(each -> !Collections.disjoint(namesOf(each), namesOf(form)));
    }

    private static Map<String, List<String>> parse(Set<String> names) {
        Map<String, List<String>> places = new HashMap<>();
        names.stream()
                .filter(name -> name.startsWith(MARK))
                .map(name -> List.of(name.split(" ", -1)))
                .forEach(words -> places.put(words.get(0), words.subList(1, words.size())));
        return places;
    }

    private static String placeOf(String part) {
        return MARK + Integer.toUnsignedString(PartNames.placeOf(part).hashCode(), 36);
    }

    private static String contentOf(String part) {
        return namesOf(part.substring(PartNames.placeOf(part).length())).stream()
                .map(PartHashes::hashOf)
                .collect(Collectors.joining("|"));
    }

    private static List<String> namesOf(String form) {
        return List.of(form.split("\\|", -1));
    }

    private static String hashOf(String name) {
        return Integer.toString(Math.floorMod(name.hashCode(), HASHES), 36);
    }
}
