package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.node.TextNode;
import io.murmuration.actor.cbor.CborMapping;
import io.murmuration.core.model.Codec.CodecException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a migration wherever its class is decoded, on a tree of that value alone. It is installed in a mapper of its
 * own, which reads only data of other versions.
 */
public final class MigrationModule extends Module {
    private final ObjectMapper tagged;
    private final Function<JavaType, CborMapping> forms;

    /** The attribute that tells a read which migrations to run, by the Java name of the resulting class. */
    public record Steps(Map<String, Migration.Step> byClass) {}

    public MigrationModule(ObjectMapper tagged, Function<JavaType, CborMapping> forms) {
        this.tagged = tagged;
        this.forms = forms;
    }

    /** Whether a mapper with this module can run a migration for a class. */
    public static boolean intercepts(ObjectMapper mapper, Class<?> type) {
        try {
            return ((DefaultDeserializationContext) mapper.getDeserializationContext())
                            .createDummyInstance(mapper.getDeserializationConfig())
                            .findNonContextualValueDeserializer(mapper.constructType(type))
                    instanceof Migrating;
        } catch (JsonMappingException e) {
            return false;
        }
    }

    @Override
    public String getModuleName() {
        return "murmuration-migrations";
    }

    @Override
    public Version version() {
        return Version.unknownVersion();
    }

    @Override
    public void setupModule(SetupContext context) {
        context.addBeanDeserializerModifier(new Intercepting(this));
    }

    private static Migration.@Nullable Step stepOf(JavaType type, DeserializationContext context) {
        return context.getAttribute(Steps.class) instanceof Steps steps
                ? steps.byClass().get(type.getRawClass().getName())
                : null;
    }

    /** Wraps all of the application's classes, because {@code transformClassName} may return any of them. */
    private static final class Intercepting extends BeanDeserializerModifier {
        private static final long serialVersionUID = 1L;

        private final transient MigrationModule module;

        Intercepting(MigrationModule module) {
            this.module = module;
        }

        @Override
        public JsonDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription description, JsonDeserializer<?> standard) {
            JavaType type = description.getType();
            return InstanceFields.isJdk(type.getRawClass()) || (type.isAbstract() && !type.isEnumType())
                    ? standard
                    : new Migrating(standard, type, module);
        }

        @Override
        public JsonDeserializer<?> modifyEnumDeserializer(
                DeserializationConfig config,
                JavaType type,
                BeanDescription description,
                JsonDeserializer<?> standard) {
            return modifyDeserializer(config, description, standard);
        }

        @Override
        public KeyDeserializer modifyKeyDeserializer(
                DeserializationConfig config, JavaType type, KeyDeserializer standard) {
            return InstanceFields.isJdk(type.getRawClass()) ? standard : new MigratingKey(standard, type);
        }
    }

    private static final class MigratingKey extends KeyDeserializer {
        private final KeyDeserializer standard;
        private final JavaType type;

        MigratingKey(KeyDeserializer standard, JavaType type) {
            this.standard = standard;
            this.type = type;
        }

        @Override
        public Object deserializeKey(String stored, DeserializationContext context) throws IOException {
            Migration.Step step = stepOf(type, context);
            if (step == null) {
                return standard.deserializeKey(stored, context);
            }
            MigratedTree outer = (MigratedTree) context.getAttribute(MigratedTree.class);
            if (outer == null) {
                return migrated(step, stored, context);
            }
            JsonNode map = outer.at(outer.keysPosition());
            if (MigratedTree.holds(map, type::hasRawClass)) {
                return standard.deserializeKey(stored, context);
            }
            Object key = migrated(step, stored, context);
            if (MigratedTree.isBuilt(map)) {
                for (Migration.Step other : step.later()) {
                    if (isOtherKey(other, stored, key, context)) {
                        throw outer.ambiguity(type.getRawClass(), step, other);
                    }
                }
            }
            return key;
        }

        private boolean isOtherKey(Migration.Step step, String text, Object key, DeserializationContext context) {
            try {
                return !key.equals(migrated(step, text, context));
            } catch (IOException | CodecException otherVersion) {
                return false;
            }
        }

        private Object migrated(Migration.Step step, String stored, DeserializationContext context) throws IOException {
            JsonNode key = step.transform(new TextNode(stored));
            if (!key.isTextual()) {
                throw step.migration().failed(step.from(), "it returned no text for the map key " + stored, null);
            }
            return standard.deserializeKey(key.textValue(), context);
        }
    }

    private static final class Migrating extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;

        private final JavaType type;
        private final transient MigrationModule module;
        private transient volatile @Nullable CborMapping form;

        Migrating(JsonDeserializer<?> standard, JavaType type, MigrationModule module) {
            super(standard);
            this.type = type;
            this.module = module;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> standard) {
            return new Migrating(standard, type, module);
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // equals would read the tree
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            Migration.Step step = stepOf(type, context);
            if (step == null) {
                return super.deserialize(in, context);
            }
            if (context.getAttribute(MigratedTree.class) instanceof MigratedTree outer) {
                return readWithin(outer, step, in, context);
            }
            if (!CborTree.isAtObject(in)) {
                return migrate(step, CborTree.read(in), context);
            }
            CborTree.LazyFields fields = new CborTree.LazyFields(in);
            JsonNode stored = fields.asNode();
            JsonNode migrated = step.transform(stored);
            if (migrated == stored && !fields.isRead()) {
                return super.deserialize(in, context);
            }
            fields.read();
            return read(step, migrated, context);
        }

        private Object migrate(Migration.Step step, JsonNode stored, DeserializationContext context)
                throws IOException {
            return read(step, step.transform(stored), context);
        }

        /** Reads a value inside the result of another migration, which may have built it. */
        private Object readWithin(
                MigratedTree outer, Migration.Step step, JsonParser in, DeserializationContext context)
                throws IOException {
            boolean entered = in.currentToken().isStructStart() || in.hasToken(JsonToken.FIELD_NAME);
            JsonStreamContext position = entered ? in.getParsingContext().getParent() : in.getParsingContext();
            JsonNode source = outer.at(position);
            if (MigratedTree.holds(source, type::hasRawClass)) {
                return super.deserialize(in, context);
            }
            JsonNode tree = MigratedTree.withOrigins(
                    CborTree.read(in), source, each -> stepOf(context.constructType(each), context) != null);
            return MigratedTree.isBuilt(source) ? readBuilt(outer, step, tree, context) : migrate(step, tree, context);
        }

        /** A tree after a migration, and its value. */
        private record Reading(JsonNode tree, Object value) {}

        /** Reads a built value in the stored version of its class, unless a later version reads it as another one. */
        private Object readBuilt(MigratedTree outer, Migration.Step step, JsonNode tree, DeserializationContext context)
                throws IOException {
            Reading stored = tryToRead(step, tree, context);
            for (Migration.Step later : step.later()) {
                Reading other = tryToRead(later, tree, context);
                if (other != null && (stored == null || contradicts(other, stored))) {
                    throw outer.ambiguity(type.getRawClass(), step, later);
                }
            }
            return stored != null ? stored.value() : migrate(step, tree, context);
        }

        /** Returns null if the tree is not in the version that the step converts. */
        private @Nullable Reading tryToRead(Migration.Step step, JsonNode tree, DeserializationContext context)
                throws IOException {
            try {
                JsonNode migrated = step.transform(tree.deepCopy());
                return new Reading(migrated, read(step, migrated, context));
            } catch (CodecException otherVersion) {
                return null;
            }
        }

        /** A reading does not count if it lacks a field that the current form always has, and that the other fills. */
        private boolean contradicts(Reading other, Reading stored) throws IOException {
            if (other.tree().equals(stored.tree()) || other.value().equals(stored.value())) {
                return false;
            }
            JsonNode written = module.tagged.readTree(form().write(other.value(), WriteMode.TAGGED));
            return stored.tree().properties().stream()
                    .noneMatch(field -> !other.tree().has(field.getKey()) && written.has(field.getKey()));
        }

        /** Decodes a migrated tree as strictly as stored bytes. */
        private Object read(Migration.Step step, JsonNode migrated, DeserializationContext context) throws IOException {
            MigratedTree enclosing = (MigratedTree) context.getAttribute(MigratedTree.class);
            Object outer = context.getAttribute(ConversionTracker.class);
            ConversionTracker conversions = new ConversionTracker();
            context.setAttribute(ConversionTracker.class, conversions);
            try {
                ByteArrayOutputStream out = new ByteArrayOutputStream();
                CborTree.write(migrated, module.tagged, out);
                byte[] bytes = out.toByteArray();
                CborMapping.Source source = () -> module.tagged.createParser(bytes);
                try (JsonParser in = source.open()) {
                    context.setAttribute(MigratedTree.class, new MigratedTree(step, in, migrated));
                    in.nextToken();
                    Object value = super.deserialize(in, context);
                    if (!conversions.isEmpty()) {
                        form().requireUnchanged(value, conversions, source);
                    }
                    return value;
                }
            } catch (IOException e) {
                throw step.migration().failed(step.from(), "its result cannot be decoded: " + e.getMessage(), e);
            } finally {
                context.setAttribute(ConversionTracker.class, outer);
                context.setAttribute(MigratedTree.class, enclosing);
            }
        }

        private CborMapping form() {
            CborMapping known = form;
            if (known == null) {
                known = module.forms.apply(type);
                form = known;
            }
            return known;
        }
    }
}
