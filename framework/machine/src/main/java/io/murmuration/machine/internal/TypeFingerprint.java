package io.murmuration.machine.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The fields of a type in one release. Its text is announced and stored.
 *
 * @param type the stored name, and {@code @id.version} for each migration that may convert it
 * @param shape a hash of the fields with their types
 * @param fields a hash of each field's name, sorted
 * @param links which class each field holds, as hashes of both names
 */
public record TypeFingerprint(String type, String shape, List<String> fields, Map<String, String> links) {

    /** The largest prime with four digits in base 36. All fingerprints of a release must fit into a message. */
    private static final int FIELD_HASHES = 1_679_609;

    /** Hashes the description of a type, and the names of its fields. */
    public static TypeFingerprint of(String type, String shape, Collection<String> names) {
        return new TypeFingerprint(
                type,
                Integer.toHexString(shape.hashCode()),
                names.stream().map(TypeFingerprint::hashOf).distinct().sorted().toList(),
                Map.of());
    }

    /** Adds the stored names of the classes that its fields hold. */
    public TypeFingerprint holding(Map<String, String> classes) {
        Map<String, String> hashed = new TreeMap<>();
        new TreeMap<>(classes).forEach((field, name) -> hashed.put(hashOf(field), hashOf(name)));
        return new TypeFingerprint(type, shape, fields, hashed);
    }

    boolean isTargetOf(String link) {
        return hashOf(name()).equals(link);
    }

    /** Adds the fields that only another form has. */
    TypeFingerprint widenedBy(TypeFingerprint other) {
        Map<String, String> all = new TreeMap<>(other.links);
        all.putAll(links);
        return new TypeFingerprint(
                type,
                shape,
                Stream.concat(fields.stream(), other.fields.stream())
                        .distinct()
                        .sorted()
                        .toList(),
                all);
    }

    private static String hashOf(String name) {
        return Integer.toString(Math.floorMod(name.hashCode(), FIELD_HASHES), 36);
    }

    /** Reverses {@link #text}. */
    public static TypeFingerprint parse(String text) {
        int tilde = text.lastIndexOf('~');
        if (tilde < 0) {
            throw new IllegalArgumentException("A type's fingerprint is malformed: " + text);
        }
        List<String> hashes = List.of(text.substring(tilde + 1).split(" ", -1));
        List<String> fields = new ArrayList<>();
        Map<String, String> links = new TreeMap<>();
        for (String hash : hashes.subList(1, hashes.size())) {
            int arrow = hash.indexOf('>');
            if (arrow < 0) {
                fields.add(hash);
            } else {
                links.put(hash.substring(0, arrow), hash.substring(arrow + 1));
            }
        }
        return new TypeFingerprint(text.substring(0, tilde), hashes.get(0), fields, links);
    }

    /** The id, the fields and the links, separated by spaces. */
    public String text() {
        StringJoiner text = new StringJoiner(" ").add(id());
        fields.forEach(text::add);
        links.forEach((field, target) -> text.add(field + ">" + target));
        return text.toString();
    }

    /** Names the form in messages. */
    public String id() {
        return type + "~" + shape;
    }

    /** The type without its migrations. */
    public String name() {
        return type.split("@", -1)[0];
    }

    /** Whether it has all fields of another form of its type, or a higher migration version. */
    public boolean keeps(TypeFingerprint other) {
        return type.equals(other.type)
                ? fields.containsAll(other.fields)
                : name().equals(other.name()) && versions() > other.versions();
    }

    /** Whether it is certainly a later form of the same type. */
    public boolean succeeds(TypeFingerprint other) {
        return keeps(other) && !other.keeps(this);
    }

    long versions() {
        return Stream.of(type.split("@", -1))
                .skip(1)
                .mapToLong(each -> Long.parseLong(each.substring(each.lastIndexOf('.') + 1)))
                .sum();
    }
}
