package io.murmuration.codec.cbor;

import io.murmuration.core.model.Codec.CodecException;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The manifest of a {@code murmuration-cbor} value: its type, and the version of each class with a migration that it
 * may contain, as in {@code a.Order#2+a.Item#3}. Version 1 is not written, so that builds without the migration can
 * read it.
 *
 * @param versions by stored class name; may include the type itself
 */
public record Manifest(String type, SortedMap<String, Integer> versions) {

    /**
     * Parses a manifest.
     *
     * @throws CodecException if it is malformed
     */
    public static Manifest parse(String text) {
        SortedMap<String, Integer> versions = new TreeMap<>();
        String[] items = text.split("\\+", -1);
        for (int i = 0; i < items.length; i++) {
            int hash = items[i].indexOf('#');
            String version = hash < 0 ? "" : items[i].substring(hash + 1);
            if (version.matches("[1-9][0-9]{0,8}")) {
                items[i] = items[i].substring(0, hash);
                versions.put(items[i], Integer.valueOf(version));
            } else if (hash >= 0 || i > 0) {
                throw new CodecException("The manifest \"" + text + "\" has a malformed version.", null);
            }
        }
        return new Manifest(items[0], Collections.unmodifiableSortedMap(versions));
    }

    public int versionOf(String className) {
        return versions.getOrDefault(className, 1);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(type);
        if (versionOf(type) > 1) {
            text.append('#').append(versionOf(type));
        }
        versions.forEach((name, version) -> {
            if (version > 1 && !name.equals(type)) {
                text.append('+').append(name).append('#').append(version);
            }
        });
        return text.toString();
    }
}
