package io.murmuration.spring.offline;

import io.murmuration.AttemptLimit;
import io.murmuration.DeliverySettings;
import io.murmuration.Group;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.spring.NodeConfigOverrides;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.BoundConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.type.MethodMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A bean factory that creates only the parts of a definition, plain values, and the classes that declare them. Any
 * other bean might connect to something, so a stand-in takes its place.
 */
@SuppressWarnings("serial") // it is never serialized
final class DefinitionBeans extends DefaultListableBeanFactory {
    private static final List<Class<?>> PARTS = List.of(
            Group.class, ShardedGroup.class, DeliverySettings.class, AttemptLimit.class, NodeConfigOverrides.class);

    private final StandIns standIns;
    private boolean restricted;

    DefinitionBeans(StandIns standIns) {
        this.standIns = standIns;
    }

    /** Called once Spring has created its own infrastructure. */
    void restrict() {
        restricted = true;
    }

    /** The application's beans are registered after the refresh. */
    @Override
    public void freezeConfiguration() {}

    /** Spring would create a FactoryBean to learn its type, and whatever a {@code @DependsOn} names. */
    void removeIndirectCreation() {
        for (String name : getBeanDefinitionNames()) {
            getBeanDefinition(name).setDependsOn();
            if (!containsSingleton(name) && isFactoryBean(name)) {
                removeBeanDefinition(name);
            }
        }
        clearMetadataCache();
    }

    Object resultOf(Method method) {
        for (String name : getBeanDefinitionNames()) {
            MethodMetadata factory = getBeanDefinition(name) instanceof AnnotatedBeanDefinition annotated
                    ? annotated.getFactoryMethodMetadata()
                    : null;
            if (factory != null
                    && factory.getMethodName().equals(method.getName())
                    && factory.getDeclaringClassName()
                            .equals(method.getDeclaringClass().getName())) {
                return getBean(name, method.getReturnType());
            }
        }
        throw new OfflineException("A profile or condition excludes the @Bean method " + method.getName()
                + ". Give the tool the nodes' variables, such as SPRING_PROFILES_ACTIVE.");
    }

    @Override
    protected Object createBean(String name, RootBeanDefinition definition, Object @Nullable [] arguments) {
        if (!restricted) {
            return super.createBean(name, definition, arguments);
        }
        Class<?> type = typeOf(name);
        if (!isProperties(type)) {
            boolean onlyHoldsBeans = type.isRecord() && definition.getFactoryMethodName() == null;
            if (!isValue(type) && !onlyHoldsBeans && !declaresValue(name)) {
                return standIns.of(type);
            }
            if (definition.getInitMethodName() != null || hasInitializer(type)) {
                throw new OfflineException(type.getName() + " has an initialization method, which the tool does not"
                        + " run, but on which the definition may depend." + OfflineException.REMEDY);
            }
        }
        return super.createBean(name, definition, arguments);
    }

    /** A missing bean may be one that auto-configuration would add, such as a DataSource. */
    @Override
    protected Map<String, Object> findAutowireCandidates(
            @Nullable String name, Class<?> type, DependencyDescriptor dependency) {
        Map<String, Object> found = super.findAutowireCandidates(name, type, dependency);
        if (!found.isEmpty()) {
            return found;
        }
        Field field = dependency.getField();
        Class<?> declared = field != null
                ? field.getType()
                : Objects.requireNonNull(dependency.getMethodParameter()).getParameterType();
        if (!dependency.isRequired() || declared != type || isValue(type)) {
            throw new OfflineException("The bean " + name + " asks for a " + type.getName() + ", which the application"
                    + " does not declare. The tool runs no auto-configuration, so it cannot tell what the nodes get."
                    + " Check SPRING_PROFILES_ACTIVE, declare that bean, or remove the dependency.");
        }
        return Map.of(type.getName(), standIns.of(type));
    }

    private Class<?> typeOf(String name) {
        return ClassUtils.getUserClass(Objects.requireNonNullElse(getType(name, false), Object.class));
    }

    private boolean declaresValue(String owner) {
        return Stream.of(getBeanDefinitionNames())
                .anyMatch(name -> owner.equals(getBeanDefinition(name).getFactoryBeanName()) && isValue(typeOf(name)));
    }

    private static boolean isProperties(Class<?> type) {
        return type == BoundConfigurationProperties.class
                || AnnotatedElementUtils.hasAnnotation(type, ConfigurationProperties.class);
    }

    private static boolean isValue(Class<?> type) {
        return isValue(ResolvableType.forClass(type), new HashSet<>());
    }

    private static boolean isValue(ResolvableType generic, Set<Class<?>> records) {
        Class<?> type = generic.toClass();
        if (BeanUtils.isSimpleProperty(type)
                || isProperties(type)
                || type.getPackageName().equals(StateMachine.class.getPackageName())
                || PARTS.stream().anyMatch(part -> part.isAssignableFrom(type))) {
            return true;
        }
        if (type.isRecord()) {
            return !records.add(type)
                    || Stream.of(type.getRecordComponents())
                            .allMatch(part -> isValue(ResolvableType.forType(part.getGenericType()), records));
        }
        return type.getPackageName().equals("java.util")
                && generic.hasGenerics()
                && Stream.of(generic.getGenerics()).allMatch(element -> isValue(element, records));
    }

    private static boolean hasInitializer(Class<?> type) {
        return InitializingBean.class.isAssignableFrom(type)
                || Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                        .flatMap(method -> Stream.of(method.getAnnotations()))
                        .anyMatch(mark -> mark.annotationType().getSimpleName().equals("PostConstruct"));
    }
}
