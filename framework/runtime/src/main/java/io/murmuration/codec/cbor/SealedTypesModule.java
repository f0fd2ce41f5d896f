package io.murmuration.codec.cbor;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import io.murmuration.actor.cbor.Aliases;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets Jackson encode sealed types without annotations. A value of a declared sealed type is written as a pair of its
 * simple class name and its fields. Only permitted classes can be named, so bytes cannot cause another class to be
 * loaded. The application's {@code @JsonTypeInfo} and {@code @JsonSubTypes} take precedence.
 */
public final class SealedTypesModule extends Module {
    private final Aliases aliases;

    public SealedTypesModule(Aliases aliases) {
        this.aliases = aliases;
    }

    @Override
    public String getModuleName() {
        return "murmuration-sealed-types";
    }

    @Override
    public Version version() {
        return Version.unknownVersion();
    }

    @Override
    public void setupModule(SetupContext context) {
        context.appendAnnotationIntrospector(new Permits(aliases));
        context.insertAnnotationIntrospector(new Absent());
    }

    /**
     * Allows only Optional components to be missing: an empty one is omitted, and a missing one is read as empty. A
     * type can therefore gain an Optional component, and old and new versions stay compatible while it is empty. Any
     * other missing component would need a guessed value, and replicas that guess may diverge.
     */
    private static final class Absent extends NopAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        private static final Set<Class<?>> MAY_BE_ABSENT =
                Set.of(Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class);

        @Override
        public Boolean hasRequiredMarker(AnnotatedMember member) {
            return !MAY_BE_ABSENT.contains(member.getRawType());
        }

        /** Applies to the component and not to the type, so a map keeps the keys of its empty values. */
        @Override
        public JsonInclude.Value findPropertyInclusion(Annotated annotated) {
            return annotated instanceof AnnotatedMember && MAY_BE_ABSENT.contains(annotated.getRawType())
                    ? JsonInclude.Value.construct(JsonInclude.Include.NON_EMPTY, JsonInclude.Include.USE_DEFAULTS)
                    : JsonInclude.Value.empty();
        }
    }

    /** Supplies the type information that annotations would otherwise provide. */
    private static final class Permits extends NopAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        private final transient Aliases aliases;

        Permits(Aliases aliases) {
            this.aliases = aliases;
        }

        @Override
        public @Nullable TypeResolverBuilder<?> findTypeResolver(
                MapperConfig<?> config, AnnotatedClass annotated, JavaType type) {
            if (!SealedTypes.isFamily(annotated.getRawType()) || annotated.hasAnnotation(JsonTypeInfo.class)) {
                return null;
            }
            return new StdTypeResolverBuilder()
                    .init(JsonTypeInfo.Id.NAME, null)
                    .inclusion(JsonTypeInfo.As.WRAPPER_ARRAY);
        }

        @Override
        public @Nullable List<NamedType> findSubtypes(Annotated annotated) {
            Class<?> type = annotated.getRawType();
            if (!SealedTypes.isFamily(type) || annotated.hasAnnotation(JsonSubTypes.class)) {
                return null;
            }
            return SealedTypes.members(type).stream()
                    .map(member ->
                            new NamedType(member, aliases.memberNames(member).get(0)))
                    .toList();
        }

        @Override
        public @Nullable String findTypeName(AnnotatedClass annotated) {
            Class<?> type = annotated.getRawType();
            boolean ours = !annotated.hasAnnotation(JsonTypeInfo.class)
                    && (SealedTypes.isFamily(type)
                            || !SealedTypes.familiesOf(type).isEmpty());
            return ours ? aliases.memberNames(type).get(0) : null;
        }
    }
}
