package io.murmuration.actor.format;

import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/**
 * The binary format of one type. Any change to what {@code writer} writes requires a new {@code version}; the golden
 * files enforce this.
 *
 * @param manifest one or two characters that name the type on the wire or on disk; never reused for another type
 * @param oldest the oldest version that {@code reader} supports
 * @param version the newest version that {@code reader} supports
 * @param reader reads the fields
 * @param versionOf returns the version in which a value is written
 */
public record Format<T>(
        String manifest,
        int oldest,
        int version,
        Class<T> type,
        Writer<T> writer,
        Reader<T> reader,
        ToIntFunction<T> versionOf) {

    /** Creates a format that is always written in its newest version. */
    Format(String manifest, int oldest, int version, Class<T> type, Writer<T> writer, Reader<T> reader) {
        this(manifest, oldest, version, type, writer, reader, value -> version);
    }
    /** Creates a format that supports only one version. */
    Format(String manifest, int version, Class<T> type, Writer<T> writer, Reader<T> reader) {
        this(manifest, version, version, type, writer, reader);
    }

    /** Writes a value. */
    @FunctionalInterface
    interface Writer<T> {
        /** Writes the fields. */
        void write(BinaryOutput out, T value);
    }

    /** Reads a value. */
    @FunctionalInterface
    interface Reader<T> {
        /**
         * Reads the fields in the order in which they were written.
         *
         * @return a value equal to the one written
         * @throws MalformedException if the bytes are invalid
         */
        T read(BinaryInput in);
    }

    /**
     * Creates version 1 of a format.
     *
     * @param writer writes the fields
     * @param reader reads the fields
     */
    static <T> Format<T> first(String manifest, Class<T> type, Writer<T> writer, Reader<T> reader) {
        return new Format<>(manifest, 1, type, writer, reader);
    }

    /** Writes the fields of a value. */
    void write(BinaryOutput out, Object value) {
        writer.write(out, type.cast(value));
    }

    /** Also reads the versions from this one on. */
    Format<T> readingFrom(int first) {
        return new Format<>(manifest, first, version, type, writer, reader, versionOf);
    }

    /** Adds a version for the values that have its additional field. All others keep the previous version. */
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
