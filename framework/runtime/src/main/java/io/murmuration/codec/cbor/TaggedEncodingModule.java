package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.DeserializerFactory;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.EnumDeserializer;
import com.fasterxml.jackson.databind.deser.std.PrimitiveArrayDeserializers;
import com.fasterxml.jackson.databind.deser.std.StdKeyDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.databind.ser.std.StaticListSerializerBase;
import com.fasterxml.jackson.databind.ser.std.StdKeySerializers;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.type.ReferenceType;
import java.lang.reflect.Modifier;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Installs the tagged encoding and the check for conversions in a mapper. In {@link WriteMode#BASE} the mapper writes
 * the same bytes as without this module, and it reads bytes without tags to the same values.
 */
public final class TaggedEncodingModule extends Module {

    private final ObjectMapper plain;

    /**
     * Creates the module.
     *
     * @param plain the same mapper without this module
     */
    public TaggedEncodingModule(ObjectMapper plain) {
        this.plain = plain;
    }

    @Override
    public String getModuleName() {
        return "murmuration-tagged";
    }

    @Override
    public Version version() {
        return Version.unknownVersion();
    }

    @Override
    public void setupModule(SetupContext context) {
        context.addBeanSerializerModifier(new Writers(plain));
        context.addBeanDeserializerModifier(new ScalarReaders());
        context.addDeserializers(
                new ContainerReaders(plain.getDeserializationContext().getFactory()));
    }

    /** Jackson's deserializer of a record, map or set, without this module's checks for lost values. */
    public static JsonDeserializer<?> unchecked(JsonDeserializer<?> found) {
        return found instanceof AliasedFields || found instanceof LostEntries ? found.getDelegatee() : found;
    }

    /** Whether Jackson can write keys of a type as text and read them back. */
    public static boolean hasTextForm(ObjectMapper mapper, JavaType key) {
        DeserializationContext context = ((DefaultDeserializationContext) mapper.getDeserializationContext())
                .createDummyInstance(mapper.getDeserializationConfig());
        try {
            if (key.isJavaLangObject() || key.getValueHandler() != null) {
                return true;
            }
            if (context.getFactory().createKeyDeserializer(context, key) == null) {
                return false;
            }
            // A single-string constructor cannot parse the output of a generated toString, which in a record is final.
            DataClass data = DataClass.of(key.getRawClass());
            boolean generated = key.isRecordType()
                    ? Modifier.isFinal(key.getRawClass().getMethod("toString").getModifiers())
                    : data != null && data.hasGeneratedText();
            return !(generated
                    && mapper.getSerializerProviderInstance().findKeySerializer(key, null)
                            instanceof StdKeySerializers.Default);
        } catch (JsonMappingException | NoSuchMethodException | IllegalArgumentException e) {
            return false;
        }
    }

    private static final class Writers extends BeanSerializerModifier {
        private static final long serialVersionUID = 1L;

        private final ObjectMapper plain;

        Writers(ObjectMapper plain) {
            this.plain = plain;
        }

        @Override
        public JsonSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription description, JsonSerializer<?> standard) {
            return TaggedValues.writer(description.getBeanClass(), standard);
        }

        @Override
        public JsonSerializer<?> modifyCollectionSerializer(
                SerializationConfig config,
                CollectionType type,
                BeanDescription description,
                JsonSerializer<?> standard) {
            return isStandard(standard) ? new ContainerWriter(standard, type, true) : standard;
        }

        @Override
        public JsonSerializer<?> modifyMapSerializer(
                SerializationConfig config, MapType type, BeanDescription description, JsonSerializer<?> standard) {
            return isStandard(standard)
                    ? new ContainerWriter(standard, type, hasTextForm(plain, type.getKeyType()))
                    : standard;
        }

        private static boolean isStandard(JsonSerializer<?> serializer) {
            return TaggedValues.isJacksons(serializer)
                    && (serializer instanceof ContainerSerializer || serializer instanceof StaticListSerializerBase);
        }
    }

    private static final class ScalarReaders extends BeanDeserializerModifier {
        private static final long serialVersionUID = 1L;

        @Override
        public JsonDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription description, JsonDeserializer<?> standard) {
            Class<?> type = description.getBeanClass();
            JsonDeserializer<?> tagged =
                    TaggedValues.reader(type, AliasedFields.checking(config, description, standard));
            return ScalarReader.covers(type, standard) ? ScalarReader.of(type, tagged) : tagged;
        }

        @Override
        public JsonDeserializer<?> modifyCollectionDeserializer(
                DeserializationConfig config,
                CollectionType type,
                BeanDescription description,
                JsonDeserializer<?> standard) {
            return type.isTypeOrSubTypeOf(Set.class) ? counting(type, standard) : standard;
        }

        @Override
        public JsonDeserializer<?> modifyMapDeserializer(
                DeserializationConfig config, MapType type, BeanDescription description, JsonDeserializer<?> standard) {
            return counting(type, standard);
        }

        /** The application's own deserializer may store something else than the entries. */
        private static JsonDeserializer<?> counting(JavaType type, JsonDeserializer<?> standard) {
            return standard.getClass().getName().startsWith("com.fasterxml.jackson.")
                    ? new LostEntries(standard, type)
                    : standard;
        }

        @Override
        public KeyDeserializer modifyKeyDeserializer(
                DeserializationConfig config, JavaType type, KeyDeserializer standard) {
            if (type.hasRawClass(ZonedDateTime.class)
                    && standard.getClass().getName().startsWith("com.fasterxml.jackson.")) {
                return StoredOffsets.keys(standard);
            }
            boolean numeric = type.isTypeOrSubTypeOf(Number.class) && standard instanceof StdKeyDeserializer;
            return numeric ? new NumericKeyReader(standard) : standard;
        }

        @Override
        public JsonDeserializer<?> modifyReferenceDeserializer(
                DeserializationConfig config,
                ReferenceType type,
                BeanDescription description,
                JsonDeserializer<?> standard) {
            if (type.hasRawClass(Optional.class)) {
                return new OptionalReader(standard);
            }
            return ScalarReader.covers(type.getRawClass(), standard)
                    ? ScalarReader.of(type.getRawClass(), standard)
                    : standard;
        }

        @Override
        public JsonDeserializer<?> modifyEnumDeserializer(
                DeserializationConfig config,
                JavaType type,
                BeanDescription description,
                JsonDeserializer<?> standard) {
            return standard instanceof EnumDeserializer ? ScalarReader.of(type.getRawClass(), standard) : standard;
        }

        @Override
        public JsonDeserializer<?> modifyArrayDeserializer(
                DeserializationConfig config,
                ArrayType type,
                BeanDescription description,
                JsonDeserializer<?> standard) {
            return standard instanceof PrimitiveArrayDeserializers
                    ? ScalarReader.of(type.getRawClass(), standard)
                    : standard;
        }
    }

    /** Jackson reads a missing Optional as null, which for content such as a {@code JsonNode} is a present value. */
    private static final class OptionalReader extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;

        OptionalReader(JsonDeserializer<?> standard) {
            super(standard);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new OptionalReader(standard);
        }

        @Override
        public @Nullable Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
            return _delegatee.getAbsentValue(context) == null ? null : Optional.empty();
        }
    }

    private static final class ContainerReaders extends Deserializers.Base {
        private final DeserializerFactory plain;

        ContainerReaders(DeserializerFactory plain) {
            this.plain = plain;
        }

        @Override
        public @Nullable JsonDeserializer<?> findCollectionDeserializer(
                CollectionType type,
                DeserializationConfig config,
                BeanDescription description,
                TypeDeserializer elementTypes,
                JsonDeserializer<?> elements) {
            return ContainerReader.of(plain, type);
        }

        @Override
        public @Nullable JsonDeserializer<?> findMapDeserializer(
                MapType type,
                DeserializationConfig config,
                BeanDescription description,
                KeyDeserializer keys,
                TypeDeserializer valueTypes,
                JsonDeserializer<?> values) {
            return ContainerReader.of(plain, type);
        }
    }
}
