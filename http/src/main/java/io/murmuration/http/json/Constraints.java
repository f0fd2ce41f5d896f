package io.murmuration.http.json;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The Bean Validation constraints of one record. This class works without that optional library. Thread-safe. */
public class Constraints {
    static final Constraints NONE = new Constraints();

    /** A constraint by the simple name of its annotation. */
    record Rule(String name, Map<String, Object> attributes) {}

    /** The rules of a value, and those of its type arguments by position. */
    record Rules(List<Rule> own, Map<Integer, Rules> arguments) {
        static final Rules NONE = new Rules(List.of(), Map.of());

        Rules argument(int position) {
            return arguments.getOrDefault(position, NONE);
        }

        boolean forbidNull() {
            return own.stream()
                    .anyMatch(rule -> Set.of("NotNull", "NotEmpty", "NotBlank").contains(rule.name()));
        }
    }

    Constraints() {}

    /** Throws {@link InvalidInput} unless a record, which was made from these arguments, satisfies the constraints. */
    void check(Object value, @Nullable Object[] arguments) {}

    Rules of(String component) {
        return Rules.NONE;
    }

    /** Gives each record its constraints, and warns of those that cannot be enforced. */
    public static void attach(Shapes requests, @Nullable Function<Class<?>, Object> factory, Consumer<String> warn) {
        List<RecordShape> records = requests.all().values().stream()
                .filter(RecordShape.class::isInstance)
                .map(RecordShape.class::cast)
                .toList();
        Set<String> legacy = declaring(records, "javax.validation");
        if (!legacy.isEmpty()) {
            warn.accept(
                    "the HTTP API ignores the javax.validation constraints of " + legacy + ". Use jakarta.validation.");
        }
        Set<String> constrained = declaring(records, "jakarta.validation");
        if (constrained.isEmpty()) {
            return;
        }
        try {
            BeanConstraints.attachTo(records, factory, warn);
        } catch (RuntimeException | LinkageError unavailable) {
            warn.accept("the HTTP API has no validator, so it ignores the constraints of " + constrained
                    + ". Add org.hibernate.validator:hibernate-validator, or set murmuration.http.validation = off ("
                    + unavailable + ")");
        }
    }

    private static Set<String> declaring(List<RecordShape> records, String api) {
        return records.stream()
                .map(each -> each.source.constructor().getDeclaringClass())
                .filter(type -> Stream.concat(
                                annotationsOf(type),
                                Stream.of(type.getDeclaredConstructors()).flatMap(Constraints::annotationsOfParameters))
                        .anyMatch(each -> isConstraint(each.annotationType(), api)))
                .map(Class::getSimpleName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** A repeated constraint is inside a list, which is nested in its annotation. */
    static boolean isConstraint(@Nullable Class<?> annotation, String api) {
        return annotation != null
                && (Stream.of(annotation.getAnnotations())
                                .anyMatch(
                                        each -> each.annotationType().getName().equals(api + ".Constraint"))
                        || isConstraint(annotation.getEnclosingClass(), api));
    }

    private static Stream<Annotation> annotationsOf(Class<?> type) {
        List<AnnotatedElement> elements = new ArrayList<>(List.of(type));
        for (Field field : type.getDeclaredFields()) {
            elements.add(field);
            collect(field.getAnnotatedType(), elements);
        }
        for (Method method : type.getDeclaredMethods()) {
            elements.add(method);
            collect(method.getAnnotatedReturnType(), elements);
        }
        return Stream.concat(
                elements.stream().flatMap(element -> Stream.of(element.getAnnotations())),
                Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                        .flatMap(Constraints::annotationsOf));
    }

    private static void collect(AnnotatedType type, List<AnnotatedElement> into) {
        into.add(type);
        if (type instanceof AnnotatedParameterizedType generic) {
            Stream.of(generic.getAnnotatedActualTypeArguments()).forEach(each -> collect(each, into));
        }
    }

    static Stream<Annotation> annotationsOfParameters(Constructor<?> constructor) {
        return Stream.of(constructor.getParameterAnnotations()).flatMap(Stream::of);
    }
}
