package io.murmuration.actor.cbor;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.murmuration.codec.cbor.BlocksInput;
import io.murmuration.codec.cbor.BlocksOutput;
import io.murmuration.codec.cbor.CborTags;
import io.murmuration.codec.cbor.ConversionTracker;
import io.murmuration.codec.cbor.EscapingGenerator;
import io.murmuration.codec.cbor.IterationOrder;
import io.murmuration.codec.cbor.JsonTags;
import io.murmuration.codec.cbor.LargeContainers;
import io.murmuration.codec.cbor.Migration;
import io.murmuration.codec.cbor.MigrationModule;
import io.murmuration.codec.cbor.PlainRecordReader;
import io.murmuration.codec.cbor.PlainRecordWriter;
import io.murmuration.codec.cbor.ReachableClasses;
import io.murmuration.codec.cbor.ReversedViews;
import io.murmuration.codec.cbor.UnorderedHash;
import io.murmuration.codec.cbor.WriteMode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.NotSerializableException;
import java.io.OutputStream;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes and reads the values of one declared type for {@code murmuration-cbor}. Thread-safe. */
public final class CborMapping {

    private final JavaType type;
    private final String manifest;
    private final Map<WriteMode, ObjectWriter> writers = new EnumMap<>(WriteMode.class);
    private final ObjectReader reader;
    /** Null if only Jackson can read the type. */
    private final @Nullable PlainRecordReader plainReader;
    /** Null if only Jackson can write the type. */
    private final @Nullable PlainRecordWriter plainWriter;

    private final boolean orderMayVary;
    private final boolean mayHoldViews;

    /** Has {@link MigrationModule}, if any migration is configured. */
    private final ObjectMapper migrating;

    /** Opens the same bytes as often as needed. */
    @FunctionalInterface
    public interface Source {
        JsonParser open() throws IOException;
    }

    /**
     * Creates the mapping of a type.
     *
     * @param tagged that mapper with {@code TaggedEncodingModule}
     * @param sorting that mapper with {@code SortedModule} as well
     * @param migrating the tagged mapper with {@link MigrationModule}
     */
    CborMapping(
            JavaType type,
            String manifest,
            ObjectMapper plain,
            ObjectMapper tagged,
            ObjectMapper sorting,
            ObjectMapper migrating) {
        this.type = type;
        // Interned like the manifests that are read, so that a lookup compares no characters.
        this.manifest = manifest.intern();
        this.migrating = migrating;
        ObjectWriter writer = tagged.writerFor(type);
        for (WriteMode mode : WriteMode.values()) {
            // Only replies need the sorting writer, so it resolves its serializers on first use.
            ObjectWriter base = mode.isCanonical()
                    ? sorting.writer()
                            .without(SerializationFeature.EAGER_SERIALIZER_FETCH)
                            .forType(type)
                    : writer;
            writers.put(mode, base.withAttribute(WriteMode.class, mode));
        }
        reader = tagged.readerFor(type).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        plainReader = PlainRecordReader.of(tagged, type);
        plainWriter = PlainRecordWriter.of(tagged, type);
        orderMayVary = IterationOrder.mayVary(plain, type);
        mayHoldViews = orderMayVary && ReachableClasses.includeViews(type);
    }

    private CborMapping(CborMapping current, Map<String, Migration.Step> steps) {
        type = current.type;
        manifest = current.manifest;
        migrating = current.migrating;
        writers.putAll(current.writers);
        reader = migrating
                .readerFor(type)
                .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .withAttribute(MigrationModule.Steps.class, new MigrationModule.Steps(Map.copyOf(steps)));
        plainReader = null;
        plainWriter = current.plainWriter;
        orderMayVary = current.orderMayVary;
        mayHoldViews = current.mayHoldViews;
    }

    /** A mapping that runs these migrations when it reads. */
    CborMapping migrating(Map<String, Migration.Step> steps) {
        return steps.isEmpty() ? this : new CborMapping(this, steps);
    }

    public JavaType type() {
        return type;
    }

    public String manifest() {
        return manifest;
    }

    /** Whether a replica may hold a collection in this value as a view, and another one as its restored list. */
    public boolean mayHoldViews() {
        return mayHoldViews;
    }

    /** A hash of the bytes that {@link #write} returned, in which no order counts. */
    public byte[] unordered(byte[] written) throws IOException {
        try (JsonParser in = reader.createParser(written)) {
            return UnorderedHash.of(in);
        }
    }

    /** Bytes that are equal for equal values, given those that {@link #write} returned. */
    public byte[] canonical(Object value, byte[] written) throws IOException {
        boolean asWritten = plainWriter != null || !(orderMayVary || CborTags.mayOccurIn(written));
        return asWritten ? written : writeExactly(value, WriteMode.CANONICAL);
    }

    /** Like {@link #canonical}, for a fingerprint. It is independent of the mode in which the value was written. */
    public byte[] canonicalInAnyMode(Object value, byte[] written) throws IOException {
        return plainWriter != null ? written : writeExactly(value, WriteMode.CANONICAL);
    }

    /** Writes in {@link WriteMode#BASE} or {@link WriteMode#TAGGED}, the latter with escapes if it needs them. */
    public byte[] write(Object value, WriteMode mode) throws IOException {
        byte[] bytes = plainWriter != null ? plainWriter.write(value) : null;
        if (bytes != null) {
            return bytes;
        }
        try {
            return writeExactly(value, mode);
        } catch (JacksonException e) {
            if (mode == WriteMode.BASE) {
                throw e;
            }
            return writeExactly(value, WriteMode.ESCAPED);
        }
    }

    /** Writes in exactly this mode, and records the large containers in {@code large} unless it is null. */
    public void write(Object value, WriteMode mode, OutputStream to, @Nullable LargeContainers large)
            throws IOException {
        write(value, mode, to, large, false);
    }

    /** Like {@code write}, but preserves {@link ReversedViews}. */
    public void writeState(Object state, WriteMode mode, OutputStream to, LargeContainers large) throws IOException {
        write(state, mode, to, large, true);
    }

    private void write(
            Object value, WriteMode mode, OutputStream to, @Nullable LargeContainers large, boolean keepsViews)
            throws IOException {
        ObjectWriter writer = Objects.requireNonNull(writers.get(mode));
        writer = keepsViews ? writer.withAttribute(ReversedViews.class, true) : writer;
        writer = large == null ? writer : writer.withAttribute(LargeContainers.class, large);
        try (JsonGenerator out = writer.createGenerator(to)) {
            writer.writeValue(mode.escapes() ? new EscapingGenerator(out) : out, value);
        }
    }

    public void writeJson(Object value, WriteMode mode, JsonTags.Writing out) throws IOException {
        Objects.requireNonNull(writers.get(mode)).writeValue(out, value);
    }

    public boolean migrates() {
        return reader.getAttributes().getAttribute(MigrationModule.Steps.class) != null;
    }

    /** Whether a read runs the migration of this class. */
    public boolean migrates(Class<?> contained) {
        return reader.getAttributes().getAttribute(MigrationModule.Steps.class) instanceof MigrationModule.Steps steps
                && steps.byClass().containsKey(contained.getName());
    }

    /** A reader of another mapper, with this mapping's type and migrations. */
    public ObjectReader readerOf(ObjectMapper other) {
        return other.readerFor(type).with(reader.getAttributes());
    }

    private byte[] writeExactly(Object value, WriteMode mode) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(value, mode, bytes, null);
        return bytes.toByteArray();
    }

    public Object read(byte[] bytes) throws IOException {
        Object value = plainReader != null ? plainReader.read(bytes) : null;
        return value != null ? value : LargeStack.ifNeeded(() -> read(reader, () -> reader.createParser(bytes)));
    }

    public Object read(Supplier<InputStream> bytes, @Nullable LargeContainers large) throws IOException {
        Source source = () -> reader.createParser(bytes.get());
        // A verification consumes its containers, and its failure loses nothing.
        return large == null
                ? LargeStack.ifNeeded(() -> read(reader, source))
                : read(reader.withAttribute(LargeContainers.class, large), source);
    }

    private Object read(ObjectReader with, Source source) throws IOException {
        ConversionTracker conversions = new ConversionTracker();
        Object value;
        try (JsonParser in = source.open()) {
            value = with.withAttribute(ConversionTracker.class, conversions).readValue(in);
        }
        if (value == null) {
            throw new NotSerializableException("The bytes hold null instead of a " + manifest + ".");
        }
        if (!conversions.isEmpty()) {
            requireUnchanged(value, conversions, source);
        }
        return value;
    }

    public void requireUnchanged(Object value, ConversionTracker conversions, Source source) throws IOException {
        Map<String, Long> stored;
        try (JsonParser in = source.open()) {
            stored = conversions.checksums(in);
        }
        String change = null;
        // The bytes do not say in which mode they were written.
        for (WriteMode mode : List.of(WriteMode.ESCAPED, WriteMode.BASE)) {
            BlocksOutput again = new BlocksOutput(Long.MAX_VALUE);
            try {
                write(value, mode, again, null);
            } catch (JacksonException e) {
                change = change != null ? change : conversions.firstChange(stored, Map.of());
                continue;
            }
            try (JsonParser in = reader.createParser(new BlocksInput(again.written()))) {
                change = conversions.firstChange(stored, conversions.checksums(in));
            }
            if (change == null) {
                return;
            }
        }
        throw new NotSerializableException(
                change + " Restore the former type of that component, and add a new component or command beside it,"
                        + " or convert it with a migration.");
    }
}
