package io.murmuration.actor.format;

import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * The binary form of one type, written by hand. Whoever changes what {@code writer} writes raises {@code version}: the
 * golden files fail otherwise.
 *
 * @param manifest one or two characters that name the type on the wire or on disk; never used again for another type
 * @param oldest the first version that {@code reader} understands
 * @param version the last version that is read
 * @param type the class of the values
 * @param writer writes the fields
 * @param reader reads the fields
 * @param versionOf the version in which a value is written
 * @param <T> the type of the values
 */
public record Format<T>(
        String manifest,
        int oldest,
        int version,
        Class<T> type,
        Writer<T> writer,
        Reader<T> reader,
        ToIntFunction<T> versionOf) {

    /** A form that is always written in its last version. */
    Format(String manifest, int oldest, int version, Class<T> type, Writer<T> writer, Reader<T> reader) {
        this(manifest, oldest, version, type, writer, reader, value -> version);
    }
    /** A form of which no earlier version is read. */
    Format(String manifest, int version, Class<T> type, Writer<T> writer, Reader<T> reader) {
        this(manifest, version, version, type, writer, reader);
    }

    /**
     * Writes a value.
     *
     * @param <T> its type
     */
    @FunctionalInterface
    interface Writer<T> {
        /**
         * Writes the fields.
         *
         * @param out where to
         * @param value what
         */
        void write(BinaryOutput out, T value);
    }

    /**
     * Reads a value.
     *
     * @param <T> its type
     */
    @FunctionalInterface
    interface Reader<T> {
        /**
         * Reads the fields in the order in which they were written.
         *
         * @param in where from
         * @return an equal value
         * @throws MalformedException if the bytes do not fit
         */
        T read(BinaryInput in);
    }

    /**
     * The first version of a form.
     *
     * @param manifest names the type
     * @param type the class
     * @param writer writes the fields
     * @param reader reads the fields
     * @param <T> the type
     * @return the form
     */
    static <T> Format<T> first(String manifest, Class<T> type, Writer<T> writer, Reader<T> reader) {
        return new Format<>(manifest, 1, type, writer, reader);
    }

    /**
     * Writes the fields of a value that is known to be of this type.
     *
     * @param out where to
     * @param value what
     */
    void write(BinaryOutput out, Object value) {
        writer.write(out, type.cast(value));
    }

    /** Adds a version that is written only for values that need it, so that older builds read all others. */
    Format<T> withNextVersionIf(Predicate<T> needed) {
        return new Format<>(
                manifest,
                oldest,
                version + 1,
                type,
                writer,
                reader,
                value -> needed.test(value) ? version + 1 : versionOf.applyAsInt(value));
    }

    /** The version in which a value of this type is written. */
    int versionFor(Object value) {
        return versionOf.applyAsInt(type.cast(value));
    }
}
