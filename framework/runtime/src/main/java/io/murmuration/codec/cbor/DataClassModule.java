package io.murmuration.codec.cbor;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.std.StdValueInstantiator;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedWithParams;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.introspect.PotentialCreator;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a {@link DataClass} that has further constructors. Jackson chooses none of several, unless one is annotated
 * or has no parameters.
 */
public final class DataClassModule extends SimpleModule {
    private static final long serialVersionUID = 1L;

    public DataClassModule() {
        super("murmuration-data-classes");
    }

    @Override
    public void setupModule(SetupContext context) {
        context.appendAnnotationIntrospector(new PrimaryConstructors());
        context.addValueInstantiators((config, description, usual) -> {
            if (usual instanceof StdValueInstantiator standard && primaryOf(description.getClassInfo()) != null) {
                Stream.concat(description.getConstructors().stream(), description.getFactoryMethods().stream())
                        .filter(each -> each.getParameterCount() == 1)
                        .forEach(each -> readScalarsWith(each, standard));
            }
            return usual;
        });
    }

    /** Null if Jackson needs no help. */
    private static @Nullable Constructor<?> primaryOf(AnnotatedClass type) {
        DataClass data = DataClass.of(type.getRawType());
        if (data == null || type.getConstructors().size() < 2 || type.getDefaultConstructor() != null) {
            return null;
        }
        return Stream.of(type.memberMethods(), type.fields(), type.getConstructors(), type.getFactoryMethods())
                        .flatMap(members -> StreamSupport.stream(members.spliterator(), false))
                        .anyMatch(member ->
                                member.hasAnnotation(JsonValue.class) || member.hasAnnotation(JsonCreator.class))
                ? null
                : data.constructor();
    }

    /** A serializer may write the class as a scalar. Jackson finds these by itself only without a primary one. */
    private static void readScalarsWith(AnnotatedWithParams creator, StdValueInstantiator instantiator) {
        switch (creator.getRawParameterType(0).getSimpleName()) {
            case "String", "CharSequence" -> instantiator.configureFromStringCreator(creator);
            case "int", "Integer" -> instantiator.configureFromIntCreator(creator);
            case "long", "Long" -> instantiator.configureFromLongCreator(creator);
            case "double", "Double" -> instantiator.configureFromDoubleCreator(creator);
            case "boolean", "Boolean" -> instantiator.configureFromBooleanCreator(creator);
            case "BigInteger" -> instantiator.configureFromBigIntegerCreator(creator);
            case "BigDecimal" -> instantiator.configureFromBigDecimalCreator(creator);
            default -> {
                return;
            }
        }
        creator.fixAccess(true);
    }

    private static final class PrimaryConstructors extends NopAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public @Nullable PotentialCreator findDefaultCreator(
                MapperConfig<?> config,
                AnnotatedClass type,
                List<PotentialCreator> constructors,
                List<PotentialCreator> factories) {
            Constructor<?> primary = primaryOf(type);
            return constructors.stream()
                    .filter(each -> each.creator().getMember().equals(primary))
                    .findFirst()
                    .map(found -> found.overrideMode(JsonCreator.Mode.PROPERTIES))
                    .orElse(null);
        }
    }
}
