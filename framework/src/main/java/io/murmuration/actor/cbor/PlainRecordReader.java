package io.murmuration.actor.cbor;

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
 * Reads records of numbers, truth values, texts and bytes, as most commands are, in a quarter of the time that Jackson
 * takes: each node decodes each command. It knows only what Jackson writes for such a record, all components in their
 * order, and leaves all else to Jackson, errors above all; so what is read never depends on who reads it. Thread-safe.
 */
final class PlainRecordReader {
    private static final byte OBJECT = (byte) 0xBF;
    private static final byte END = (byte) 0xFF;

    /** The longest name whose length is in its first byte; no component of a longer one is read here. */
    private static final int NAME_MAX = 23;

    private static final Map<Class<?>, Kind> KINDS = Map.of(
            long.class, PlainInput::int64,
            Long.class, PlainInput::int64,
            int.class, PlainInput::int32,
            Integer.class, PlainInput::int32,
            boolean.class, PlainInput::truth,
            Boolean.class, PlainInput::truth,
            double.class, PlainInput::float64,
            Double.class, PlainInput::float64,
            String.class, PlainInput::ascii,
            byte[].class, PlainInput::bytes);

    /** How a component is read; null if Jackson must do it. */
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
     * How a type is read.
     *
     * @param mapper which would read it otherwise
     * @param type any type
     * @return null unless Jackson would do nothing but read the components and call the constructor
     */
    static @Nullable PlainRecordReader of(ObjectMapper mapper, JavaType type) {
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

    /** No annotation and no module of the user has a say. */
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
     * @param bytes all of its bytes
     * @return null if Jackson must read it, or say what is wrong
     */
    @Nullable
    Object read(byte[] bytes) {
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
            // Jackson calls it again, and wraps what it throws as ever.
            return null;
        }
    }
}
