package io.murmuration.codec.cbor;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.TypeIdResolver;
import io.murmuration.actor.cbor.Aliases;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies {@link Aliases} to components, constants and members of sealed types, as annotations on them would. */
public final class AliasModule extends Module {
    private final Aliases aliases;

    public AliasModule(Aliases aliases) {
        this.aliases = aliases;
    }

    @Override
    public String getModuleName() {
        return "murmuration-aliases";
    }

    @Override
    public Version version() {
        return Version.unknownVersion();
    }

    @Override
    public void setupModule(SetupContext context) {
        if (!aliases.isEmpty()) {
            // Inserted, because Jackson's own introspector would clear the aliases of enum constants.
            context.insertAnnotationIntrospector(new PartNames(aliases));
            context.addDeserializationProblemHandler(new OtherMemberNames());
        }
    }

    /** Finds a member by a name that is read, but not written. */
    private final class OtherMemberNames extends DeserializationProblemHandler {
        @Override
        public @Nullable JavaType handleUnknownTypeId(
                DeserializationContext context, JavaType family, String id, TypeIdResolver resolver, String message) {
            if (!SealedTypes.isFamily(family.getRawClass())) {
                return null;
            }
            List<Class<?>> named = SealedTypes.members(family.getRawClass()).stream()
                    .filter(member -> aliases.memberNames(member).contains(id))
                    .toList();
            return named.size() == 1 ? context.constructSpecializedType(family, named.get(0)) : null;
        }
    }

    private static final class PartNames extends NopAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        private final transient Aliases aliases;

        PartNames(Aliases aliases) {
            this.aliases = aliases;
        }

        @Override
        public @Nullable PropertyName findNameForSerialization(Annotated annotated) {
            List<String> names = namesOf(annotated);
            return names.isEmpty() ? null : PropertyName.construct(names.get(0));
        }

        @Override
        public @Nullable PropertyName findNameForDeserialization(Annotated annotated) {
            return findNameForSerialization(annotated);
        }

        @Override
        public @Nullable List<PropertyName> findPropertyAliases(Annotated annotated) {
            List<String> names = namesOf(annotated);
            return names.size() < 2
                    ? null
                    : names.stream().skip(1).map(PropertyName::construct).toList();
        }

        @Override
        public String[] findEnumValues(MapperConfig<?> config, AnnotatedClass type, Enum<?>[] values, String[] names) {
            for (int i = 0; i < values.length; i++) {
                String stored = aliases.stored(type.getRawType(), values[i].name());
                if (!stored.equals(values[i].name())) {
                    names[i] = stored;
                }
            }
            return names;
        }

        @Override
        public void findEnumAliases(MapperConfig<?> config, AnnotatedClass type, Enum<?>[] values, String[][] others) {
            for (int i = 0; i < values.length; i++) {
                List<String> names = aliases.names(type.getRawType(), values[i].name());
                if (names.size() > 1) {
                    others[i] = names.stream().skip(1).toArray(String[]::new);
                }
            }
        }

        /** The names of the component that a field, accessor or parameter stands for; empty if it has no alias. */
        private List<String> namesOf(Annotated annotated) {
            if (!(annotated instanceof AnnotatedMember member)
                    || member.getDeclaringClass() == null
                    || !(member.getDeclaringClass().isRecord()
                            || (DataClass.of(member.getDeclaringClass()) != null
                                    && !(member instanceof AnnotatedMethod)))) {
                return List.of();
            }
            String part = member instanceof AnnotatedParameter parameter ? componentOf(parameter) : member.getName();
            List<String> names = aliases.names(member.getDeclaringClass(), part);
            return names.equals(List.of(part)) ? List.of() : names;
        }

        private static String componentOf(AnnotatedParameter parameter) {
            DataClass data = DataClass.of(parameter.getDeclaringClass());
            if (data != null) {
                return data.constructor().equals(parameter.getMember())
                        ? data.fields().get(parameter.getIndex()).getName()
                        : "";
            }
            RecordComponent[] components = parameter.getDeclaringClass().getRecordComponents();
            boolean canonical = parameter.getMember() instanceof Constructor<?> constructor
                    && Arrays.equals(
                            constructor.getParameterTypes(),
                            Stream.of(components).map(RecordComponent::getType).toArray());
            return canonical ? components[parameter.getIndex()].getName() : "";
        }
    }
}
