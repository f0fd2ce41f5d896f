package io.murmuration.http.json;

import io.murmuration.codec.cbor.DataClass;
import jakarta.validation.Configuration;
import jakarta.validation.ConstraintDeclarationException;
import jakarta.validation.ConstraintDefinitionException;
import jakarta.validation.ConstraintValidator;
import jakarta.validation.ConstraintValidatorFactory;
import jakarta.validation.ConstraintViolation;
import jakarta.validation.ElementKind;
import jakarta.validation.MessageInterpolator;
import jakarta.validation.Path;
import jakarta.validation.TraversableResolver;
import jakarta.validation.Validation;
import jakarta.validation.ValidationException;
import jakarta.validation.Validator;
import jakarta.validation.groups.Default;
import jakarta.validation.metadata.BeanDescriptor;
import jakarta.validation.metadata.ConstraintDescriptor;
import jakarta.validation.metadata.ContainerDescriptor;
import jakarta.validation.metadata.ElementDescriptor;
import jakarta.validation.metadata.ExecutableDescriptor;
import java.lang.annotation.ElementType;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Enforces a record's constraints with the application's validator. No other class needs that library. Thread-safe. */
final class BeanConstraints extends Constraints {
    private static final String PLAIN_MESSAGES =
            "org.hibernate.validator.messageinterpolation.ParameterMessageInterpolator";

    private final Validator validator;
    private final Components source;
    private final BeanDescriptor bean;
    /** Kotlin puts a property's annotation only on the constructor's parameter. */
    private final @Nullable ExecutableDescriptor constructor;
    /** Stands in for a constructor that takes a value class, which Kotlin makes synthetic and validators ignore. */
    private final @Nullable Method copy;

    private final Consumer<RuntimeException> unusable;

    private BeanConstraints(Validator validator, Components source, Consumer<RuntimeException> unusable) {
        Class<?> type = source.constructor().getDeclaringClass();
        this.validator = validator;
        this.source = source;
        this.unusable = unusable;
        this.bean = validator.getConstraintsForClass(type);
        Class<?>[] parameters = source.constructor().getParameterTypes();
        this.copy = Stream.of(type.getDeclaredMethods())
                .filter(each ->
                        each.getName().startsWith("copy-") && Arrays.equals(each.getParameterTypes(), parameters))
                .findFirst()
                .orElse(null);
        if (copy != null) {
            this.constructor = bean.getConstraintsForMethod(copy.getName(), parameters);
        } else {
            this.constructor =
                    type.isRecord() && !DataClass.isKotlin(type) ? null : bean.getConstraintsForConstructor(parameters);
        }
        if (constructor == null
                && Stream.of(type.getDeclaredConstructors())
                        .filter(Constructor::isSynthetic)
                        .flatMap(Constraints::annotationsOfParameters)
                        .anyMatch(each -> isConstraint(each.annotationType(), "jakarta.validation"))) {
            unusable.accept(new ConstraintDeclarationException("Put it on the field, as in @field:Positive."));
        }
    }

    /** Throws if there is no validator. */
    static void attachTo(
            List<RecordShape> records, @Nullable Function<Class<?>, Object> factory, Consumer<String> warn) {
        Validator validator = validator(factory);
        for (RecordShape shape : records) {
            AtomicBoolean warned = new AtomicBoolean();
            Consumer<RuntimeException> unusable = cause -> {
                if (!warned.getAndSet(true)) {
                    warn.accept("the HTTP API ignores constraints of "
                            + shape.source.constructor().getName()
                            + ", because the validator cannot apply one of them. Correct it ("
                            + cause + ")");
                }
            };
            try {
                BeanConstraints found = new BeanConstraints(validator, shape.source, unusable);
                if (found.bean.isBeanConstrained() || found.constructor != null) {
                    found.tryProperties();
                    shape.constraints = found;
                }
            } catch (ValidationException misdeclared) {
                unusable.accept(misdeclared);
            }
        }
    }

    private static Validator validator(@Nullable Function<Class<?>, Object> factory) {
        // A list can have thousands of wrong elements, and a problem names only one.
        Configuration<?> configuration = Validation.byDefaultProvider()
                .configure()
                .traversableResolver(new NoCascades())
                .addProperty("hibernate.validator.fail_fast", "true");
        if (factory != null) {
            configuration.constraintValidatorFactory(new OwnValidators(factory));
        }
        try {
            return configuration.buildValidatorFactory().getValidator();
        } catch (ValidationException withoutExpressionLanguage) {
            try {
                return configuration
                        .messageInterpolator(Class.forName(PLAIN_MESSAGES)
                                .asSubclass(MessageInterpolator.class)
                                .getConstructor()
                                .newInstance())
                        .buildValidatorFactory()
                        .getValidator();
            } catch (ReflectiveOperationException anotherValidator) {
                throw withoutExpressionLanguage;
            }
        }
    }

    /** A validator notices only on use that a constraint does not fit its type, as with NotBlank on a number. */
    private void tryProperties() {
        bean.getConstrainedProperties()
                .forEach(each ->
                        attempt(() -> validator.validateValue(bean.getElementClass(), each.getPropertyName(), null)));
        if (constructor != null && copy == null) {
            attempt(() -> validator
                    .forExecutables()
                    .validateConstructorParameters(
                            source.constructor(), new Object[source.parts().size()]));
        }
    }

    private void attempt(Runnable validation) {
        try {
            validation.run();
        } catch (ValidationException thrown) {
            if (isMisdeclared(thrown)) {
                unusable.accept(thrown);
            }
        }
    }

    /** That method of a ConstraintValidator refuses attributes such as an invalid pattern. */
    private static boolean isFromInitialize(@Nullable Throwable cause) {
        return cause instanceof IllegalArgumentException
                && Stream.of(cause.getStackTrace())
                        .map(StackTraceElement::getMethodName)
                        .takeWhile(name -> !name.equals("isValid"))
                        .limit(8)
                        .anyMatch("initialize"::equals);
    }

    /** Unlike a constraint that has thrown for one value, this one would fail each request. */
    private static boolean isMisdeclared(ValidationException thrown) {
        return thrown instanceof ConstraintDeclarationException
                || thrown instanceof ConstraintDefinitionException
                || thrown.getCause() instanceof ReflectiveOperationException
                || isFromInitialize(thrown.getCause());
    }

    @Override
    void check(Object value, @Nullable Object[] arguments) {
        if (!enforce(() -> validator.validate(value))) {
            bean.getConstrainedProperties()
                    .forEach(each -> enforce(() -> validator.validateProperty(value, each.getPropertyName())));
        }
        if (constructor != null && copy != null) {
            enforce(() -> validator.forExecutables().validateParameters(value, copy, arguments));
        } else if (constructor != null) {
            enforce(() -> validator.forExecutables().validateConstructorParameters(source.constructor(), arguments));
        }
    }

    /** Returns false if a misdeclared constraint has ended the validation early. */
    private boolean enforce(Supplier<Set<ConstraintViolation<Object>>> validation) {
        Set<ConstraintViolation<Object>> violations;
        try {
            violations = validation.get();
        } catch (ValidationException thrown) {
            if (!isMisdeclared(thrown) || thrown.getCause() instanceof InvocationTargetException) {
                throw thrown;
            }
            unusable.accept(thrown);
            return false;
        }
        if (!violations.isEmpty()) {
            throw toInvalidInput(violations.iterator().next());
        }
        return true;
    }

    private InvalidInput toInvalidInput(ConstraintViolation<?> violation) {
        Deque<String> names = new ArrayDeque<>();
        for (Path.Node node : violation.getPropertyPath()) {
            Object position = node.getIndex() == null ? node.getKey() : node.getIndex();
            if (node.getKind() == ElementKind.PARAMETER) {
                names.push(source.parts()
                        .get(node.as(Path.ParameterNode.class).getParameterIndex())
                        .field()
                        .getName());
            } else if (names.isEmpty()
                    && source.parts().stream()
                            .anyMatch(part -> part.field().getName().equals(node.getName()))) {
                names.push(node.getName());
            } else if (position != null) {
                names.push(position.toString());
            } else if (node.isInIterable()) {
                break; // a set's element has no position
            }
        }
        String message = violation.getMessage();
        InvalidInput invalid = new InvalidInput("is not valid: " + message + (message.endsWith(".") ? "" : "."));
        for (String name : names) {
            invalid = invalid.inside(name);
        }
        return invalid;
    }

    @Override
    Rules of(String component) {
        List<ElementDescriptor> places = new ArrayList<>();
        Optional.ofNullable(bean.getConstraintsForProperty(component)).ifPresent(places::add);
        if (constructor != null) {
            constructor.getParameterDescriptors().stream()
                    .filter(each -> source.parts()
                            .get(each.getIndex())
                            .field()
                            .getName()
                            .equals(component))
                    .forEach(places::add);
        }
        return rulesOf(places);
    }

    private static Rules rulesOf(List<? extends ElementDescriptor> places) {
        return new Rules(
                places.stream()
                        .flatMap(place -> place
                                .findConstraints()
                                .unorderedAndMatchingGroups(Default.class)
                                .getConstraintDescriptors()
                                .stream())
                        .flatMap(BeanConstraints::standardRules)
                        .distinct()
                        .sorted(Comparator.comparing(Rule::toString))
                        .toList(),
                places.stream()
                        .flatMap(place -> ((ContainerDescriptor) place).getConstrainedContainerElementTypes().stream())
                        .collect(Collectors.groupingBy(
                                each -> Objects.requireNonNullElse(each.getTypeArgumentIndex(), 0),
                                Collectors.collectingAndThen(Collectors.toList(), BeanConstraints::rulesOf))));
    }

    /** The rules that a schema may express. Hibernate can also compose constraints by "or", which gives none. */
    private static Stream<Rule> standardRules(ConstraintDescriptor<?> constraint) {
        Class<?> type = constraint.getAnnotation().annotationType();
        if (Stream.of(type.getAnnotations())
                .anyMatch(each -> each.annotationType().getSimpleName().equals("ConstraintComposition"))) {
            return Stream.empty();
        }
        Map<String, Object> attributes = new TreeMap<>();
        constraint
                .getAttributes()
                .forEach((name, value) ->
                        attributes.put(name, value instanceof Object[] array ? List.of(array) : value));
        boolean standard =
                type.getPackageName().matches("(jakarta\\.validation|org\\.hibernate\\.validator)\\.constraints");
        return Stream.concat(
                standard ? Stream.of(new Rule(type.getSimpleName(), attributes)) : Stream.empty(),
                constraint.getComposingConstraints().stream().flatMap(BeanConstraints::standardRules));
    }

    /** Each record is validated as it is read, so a cascade would only repeat that. */
    private static final class NoCascades implements TraversableResolver {
        @Override
        public boolean isReachable(Object owner, Path.Node property, Class<?> root, Path path, ElementType kind) {
            return true;
        }

        @Override
        public boolean isCascadable(Object owner, Path.Node property, Class<?> root, Path path, ElementType kind) {
            return false;
        }
    }

    private record OwnValidators(Function<Class<?>, Object> factory) implements ConstraintValidatorFactory {
        @Override
        public <T extends ConstraintValidator<?, ?>> T getInstance(Class<T> type) {
            try {
                return type.cast(factory.apply(type));
            } catch (RuntimeException failed) {
                throw new ConstraintDefinitionException("Cannot create " + type.getName() + ": " + failed, failed);
            }
        }

        @Override
        public void releaseInstance(ConstraintValidator<?, ?> instance) {}
    }
}
