package io.murmuration.actor.format;

import java.io.NotSerializableException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Looks up the formats of one family of types by class or by manifest. An unknown manifest or version causes an error
 * that names both. It never yields a default value, such as term 0.
 */
public final class FormatTable<B> {
    private final String serializer;
    private final Map<Class<?>, Format<? extends B>> byType = new HashMap<>();
    private final Map<String, Format<? extends B>> byManifest = new HashMap<>();

    /**
     * Creates a table.
     *
     * @param serializer the name of the serializer that uses it, for error messages
     * @throws IllegalArgumentException if two formats share a manifest or a type
     */
    FormatTable(String serializer, Stream<List<Format<? extends B>>> formats) {
        this.serializer = serializer;
        formats.flatMap(List::stream).forEach(format -> {
            if (byType.put(format.type(), format) != null || byManifest.put(format.manifest(), format) != null) {
                throw new IllegalArgumentException(
                        "Duplicate format for " + format.type() + " or \"" + format.manifest() + "\".");
            }
        });
    }

    /**
     * Finds the format in which to write a value.
     *
     * @throws IllegalArgumentException if it has none
     */
    public Format<? extends B> of(Object value) {
        Format<? extends B> format = byType.get(value.getClass());
        if (format == null) {
            throw new IllegalArgumentException(
                    serializer + " has no binary format for " + value.getClass().getName() + ".");
        }
        return format;
    }

    /**
     * Reads the version, and finds the format that supports it.
     *
     * @param in the input, positioned at the leading version byte
     */
    Format<? extends B> read(String manifest, BinaryInput in) {
        int version = in.readVersion();
        Format<? extends B> format = byManifest.get(manifest);
        if (format == null) {
            throw new MalformedException(serializer + " does not know the manifest \"" + manifest + "\" (version "
                    + version + "): a newer version of Murmuration wrote it. Upgrade this node.");
        }
        if (version < format.oldest() || version > format.version()) {
            throw new MalformedException(
                    serializer + " reads version " + format.version() + " of manifest \"" + manifest
                            + "\" (" + format.type().getSimpleName() + "), not version " + version
                            + ": another version of Murmuration wrote it. Run the same version on all nodes.");
        }
        return format;
    }

    /** Creates the exception that Pekko expects from a serializer for unreadable bytes. */
    NotSerializableException unreadable(String manifest, RuntimeException cause) {
        NotSerializableException unreadable = new NotSerializableException(
                serializer + " cannot read bytes of manifest \"" + manifest + "\": " + cause.getMessage());
        unreadable.initCause(cause);
        return unreadable;
    }
}
