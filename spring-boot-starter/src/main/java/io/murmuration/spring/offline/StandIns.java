package io.murmuration.spring.offline;

import io.murmuration.EffectHandler;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanUtils;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.util.ReflectionUtils;

/**
 * Makes objects that a definition can pass to its effect handlers in place of real beans. A stand-in never yields a
 * value, because a zero or null could shape the data: each call fails, and each readable field has another stand-in.
 */
final class StandIns {
    private final ClassLoader loader;
    private final Function<String, RuntimeException> refuse;
    private final Map<Class<?>, Object> made = new HashMap<>();

    StandIns(ClassLoader loader, Function<String, RuntimeException> refuse) {
        this.loader = loader;
        this.refuse = refuse;
    }

    Object of(Class<?> type) {
        return of(type, type.getName());
    }

    private Object of(Class<?> type, String path) {
        Object known = made.get(type);
        if (known != null) {
            return known;
        }
        boolean isFinal = Modifier.isFinal(type.getModifiers());
        if (type.isArray()
                || type.isEnum()
                || type.isSealed()
                || (isFinal && type.getModule().isNamed())) {
            throw new OfflineException("The definition could read " + path + ", but the tool does not create that bean."
                    + " Declare and inject the bean as an interface, such as EffectHandler, or pass the value as a"
                    + " property. If only other beans of the class need it, make the @Bean method static.");
        }
        if (type.isRecord()) {
            return recordOf(type, path);
        }
        Object standIn = isFinal ? new SpringObjenesis().newInstance(type) : proxyOf(type);
        made.put(type, standIn);
        ReflectionUtils.doWithFields(
                type,
                field -> {
                    Object value = of(field.getType(), path + "." + field.getName());
                    field.setAccessible(true);
                    field.set(standIn, value);
                },
                field -> !Modifier.isStatic(field.getModifiers()) && (isFinal || bypassesProxy(field)));
        return standIn;
    }

    private Object recordOf(Class<?> type, String path) {
        RecordComponent[] parts = type.getRecordComponents();
        try {
            return BeanUtils.instantiateClass(
                    type.getDeclaredConstructor(
                            Stream.of(parts).map(RecordComponent::getType).toArray(Class<?>[]::new)),
                    Stream.of(parts)
                            .map(part -> of(part.getType(), path + "." + part.getName()))
                            .toArray());
        } catch (NoSuchMethodException impossible) {
            throw new IllegalStateException("Every record has a canonical constructor.", impossible);
        }
    }

    private Object proxyOf(Class<?> type) {
        ProxyFactory factory = new ProxyFactory();
        factory.setTargetClass(type);
        factory.setProxyTargetClass(true);
        factory.addAdvice((MethodInterceptor) call -> {
            if (call.getMethod().getReturnType() == EffectHandler.class) {
                return proxyOf(EffectHandler.class);
            }
            throw refuse.apply("The definition calls " + type.getName() + "."
                    + call.getMethod().getName()
                    + ", but the tool does not create that bean, because it might connect to something."
                    + OfflineException.REMEDY);
        });
        return factory.getProxy(loader);
    }

    /** Whether the application can read a field directly, from an enclosing class, or through a final method. */
    private static boolean bypassesProxy(Field field) {
        Class<?> owner = field.getDeclaringClass();
        if (owner.getModule().isNamed()
                || owner.getName()
                        .matches("(org.springframework|io.micrometer|com.fasterxml|tools.jackson|com.zaxxer)\\..*")) {
            return false; // These libraries' beans hold no values of the application.
        }
        return !Modifier.isPrivate(field.getModifiers())
                || owner.isMemberClass()
                || Stream.of(owner.getDeclaredMethods())
                        .map(Method::getModifiers)
                        .anyMatch(its -> Modifier.isFinal(its) && !Modifier.isPrivate(its) && !Modifier.isStatic(its));
    }
}
