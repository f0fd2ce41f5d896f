package io.murmuration.codec.cbor;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.StdValueInstantiator;
import com.fasterxml.jackson.databind.introspect.AnnotatedWithParams;
import com.fasterxml.jackson.databind.util.ClassUtil;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decodes records of numbers, booleans, strings and bytes in a quarter of Jackson's time. Most commands are such
 * records, and every node decodes every command. It accepts only the exact layout that Jackson writes, with all
 * components in order, and leaves everything else, including errors, to Jackson. Both therefore always yield the same
 * result. Thread-safe.
 */
public final class PlainRecordReader {
    private static final byte OBJECT = (byte) 0xBF;
    private static final byte END = (byte) 0xFF;

    /** The longest name whose length fits into its first byte. A record with a longer one is left to Jackson. */
    private static final int NAME_MAX = 23;

    private static final Map<Class<?>, Kind> KINDS = Map.of(
            long.class, PlainInput::int64,
            Long.class, PlainInput::int64,
            int.class, PlainInput::int32,
            Integer.class, PlainInput::int32,
            boolean.class, PlainInput::bool,
            Boolean.class, PlainInput::bool,
            double.class, PlainInput::float64,
            Double.class, PlainInput::float64,
            String.class, PlainInput::ascii,
            byte[].class, PlainInput::bytes);

    /** Reads a component, or returns null if Jackson must read the record. */
    @FunctionalInterface
    private interface Kind {
        @Nullable
        Object read(PlainInput in);
    }

    private final AnnotatedWithParams constructor;
    private final byte[][] names;
    private final Kind[] kinds;

    private PlainRecordReader(AnnotatedWithParams constructor, byte[][] names, Kind[] kinds) {
        this.constructor = constructor;
        this.names = names;
        this.kinds = kinds;
    }

    /**
     * Creates the reader of a type.
     *
     * @param mapper the mapper whose behavior it must match
     * @return the reader, or null if Jackson would do more than read the components and call the constructor
     */
    public static @Nullable PlainRecordReader of(ObjectMapper mapper, JavaType type) {
        if (!type.getRawClass().isRecord()
                || !(mapper.getDeserializationContext() instanceof DefaultDeserializationContext blueprint)) {
            return null;
        }
        DeserializationContext context = blueprint.createDummyInstance(mapper.getDeserializationConfig());
        try {
            JsonDeserializer<Object> found = context.findRootValueDeserializer(type);
            return found.getClass() == BeanDeserializer.class ? of((BeanDeserializer) found) : null;
        } catch (JsonMappingException | IllegalArgumentException e) {
            return null;
        }
    }

    private static @Nullable PlainRecordReader of(BeanDeserializer bean) {
        int count = bean.handledType().getRecordComponents().length;
        ValueInstantiator maker = bean.getValueInstantiator();
        AnnotatedWithParams constructor = maker.getWithArgsCreator();
        if (maker.getClass() != StdValueInstantiator.class
                || constructor == null
                || constructor.getParameterCount() != count
                || maker.canCreateUsingDelegate()
                || maker.canCreateUsingArrayDelegate()
                || bean.getObjectIdReader() != null) {
            return null;
        }
        byte[][] names = new byte[count][];
        Kind[] kinds = new Kind[count];
        int known = 0;
        for (Iterator<SettableBeanProperty> each = bean.creatorProperties(); each.hasNext(); known++) {
            SettableBeanProperty property = each.next();
            Kind kind = KINDS.get(property.getType().getRawClass());
            byte[] name = property.getName().getBytes(StandardCharsets.UTF_8);
            if (kind == null || name.length > NAME_MAX || !isReadAsItIs(property)) {
                return null;
            }
            kinds[property.getCreatorIndex()] = kind;
            names[property.getCreatorIndex()] = PlainInput.textOf(name);
        }
        return known == count ? new PlainRecordReader(constructor, names, kinds) : null;
    }

    /** Whether no annotation or application module affects how the property is read. */
    private static boolean isReadAsItIs(SettableBeanProperty property) {
        return property.getClass() == CreatorProperty.class
                && property.getValueDeserializer() instanceof ScalarReader scalar
                && ClassUtil.isJacksonStdImpl(scalar.getDelegatee())
                && !property.hasValueTypeDeserializer()
                && !property.hasViews()
                && !property.isIgnorable()
                && property.getInjectableValueId() == null;
    }

    /**
     * Reads a value.
     *
     * @param bytes the complete encoding
     * @return the value, or null if Jackson must read it or report an error
     */
    @Nullable
    public Object read(byte[] bytes) {
        PlainInput in = new PlainInput(bytes);
        if (!in.skip(OBJECT)) {
            return null;
        }
        @Nullable Object[] values = new Object[kinds.length];
        for (int i = 0; i < values.length; i++) {
            Object value = in.skip(names[i]) ? kinds[i].read(in) : null;
            if (value == null) {
                return null;
            }
            values[i] = value;
        }
        return in.skip(END) && in.isAtEnd() ? make(values) : null;
    }

    private @Nullable Object make(@Nullable Object[] values) {
        try {
            return constructor.call(values);
        } catch (Exception e) {
            // Jackson calls the constructor again and wraps the exception as usual.
            return null;
        }
    }
}
