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
            if (!MigratedTree.isBuilt(map)) {
                outer.noteStored(type.getRawClass());
            } else if (isOtherKey(stored, key, context)) {
                outer.doubtful().add(type.getRawClass().getName());
                if (step.isAssumed()) {
                    outer.noteAmbiguous(type.getRawClass(), step);
                }
            }
            return key;
        }

        private boolean isOtherKey(String text, Object key, DeserializationContext context) {
            try {
                return !key.equals(standard.deserializeKey(text, context));
            } catch (IOException notCurrent) {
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
            CborTree.LazyFields fields = new CborTree.LazyFields(in, needsOriginal(context));
            JsonNode stored = fields.asNode();
            JsonNode migrated = step.transform(stored);
            if (migrated == stored && !fields.isRead()) {
                return super.deserialize(in, context);
            }
            fields.read();
            return read(step, migrated, fields.original(), context);
        }

        private boolean needsOriginal(DeserializationContext context) {
            return context.getAttribute(Steps.class) instanceof Steps steps
                    && steps.byClass().size() > 1
                    && steps.byClass().values().stream().anyMatch(Migration.Step::isAssumed);
        }

        private Object migrate(Migration.Step step, JsonNode stored, DeserializationContext context)
                throws IOException {
            JsonNode original = needsOriginal(context) ? stored.deepCopy() : null;
            return read(step, step.transform(stored), original, context);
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
            if (MigratedTree.isBuilt(source)
                    && !outer.doubtful().contains(type.getRawClass().getName())
                    && dependsOnVersion(step, tree, context)) {
                outer.doubtful().add(type.getRawClass().getName());
            }
            if (!MigratedTree.isBuilt(source) || outer.replacesStored(position, tree)) {
                outer.noteStored(type.getRawClass());
                return migrate(step, tree, context);
            }
            Object current = step.isAssumed() ? asCurrent(step, tree, context) : null;
            if (current == null) {
                return migrate(step, tree, context);
            }
            try {
                JsonNode migrated = step.transform(tree.deepCopy());
                Object value = read(step, migrated, null, context);
                if (!migrated.equals(tree) && !value.equals(current) && !fillsField(tree, migrated, current)) {
                    outer.noteAmbiguous(type.getRawClass(), step);
                }
                return value;
            } catch (CodecException failure) {
                if (outer.hasStored(type.getRawClass())) {
                    throw failure;
                }
                throw outer.ambiguity(type.getRawClass(), step);
            }
        }

        /** Whether a later version of the class would read a tree as another value than the stored version does. */
        private boolean dependsOnVersion(Migration.Step step, JsonNode tree, DeserializationContext context)
                throws IOException {
            JsonNode stored = tryToTransform(step, tree);
            Object value = stored == null ? null : asCurrent(step, stored, context);
            if (stored == null || value == null) {
                return false;
            }
            for (Migration.Step later : step.later()) {
                JsonNode migrated = tryToTransform(later, tree);
                if (migrated != null && !migrated.equals(stored)) {
                    Object other = asCurrent(later, migrated, context);
                    if (other != null && !other.equals(value) && !fillsField(migrated, stored, other)) {
                        return true;
                    }
                }
            }
            return false;
        }

        private static @Nullable JsonNode tryToTransform(Migration.Step step, JsonNode tree) {
            try {
                return step.transform(tree.deepCopy());
            } catch (CodecException otherVersion) {
                return null;
            }
        }

        /** The value of a tree without this class's migration, or null if it is not in the current form. */
        private @Nullable Object asCurrent(Migration.Step step, JsonNode tree, DeserializationContext context)
                throws IOException {
            try {
                return read(step, tree, null, context);
            } catch (CodecException notCurrent) {
                return null;
            }
        }

        /** Whether the migration adds a field that the current form always has, so the tree is not in that form. */
        private boolean fillsField(JsonNode tree, JsonNode migrated, Object current) throws IOException {
            JsonNode written = module.tagged.readTree(form().write(current, WriteMode.TAGGED));
            return migrated.properties().stream()
                    .anyMatch(field -> !tree.has(field.getKey()) && written.has(field.getKey()));
        }

        /** Decodes a migrated tree as strictly as stored bytes. */
        private Object read(
                Migration.Step step, JsonNode migrated, @Nullable JsonNode original, DeserializationContext context)
                throws IOException {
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
                    MigratedTree tree = new MigratedTree(step, in, migrated, original, enclosing);
                    context.setAttribute(MigratedTree.class, tree);
                    in.nextToken();
                    Object value = super.deserialize(in, context);
                    tree.requireUnambiguous();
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
