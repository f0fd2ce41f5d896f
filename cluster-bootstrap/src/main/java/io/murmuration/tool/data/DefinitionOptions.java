package io.murmuration.tool.data;

import io.murmuration.Group;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.tool.cli.ClassPathOption;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.SpringBridge;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that supply the application's classes. */
public final class DefinitionOptions {
    private static final List<Class<?>> TYPES = List.of(ShardedGroup.class, Group.class, StateMachine.class);
    private static final String BEAN = "org.springframework.context.annotation.Bean";
    private static final String HOW =
            "Pass --class-path with the application's jars, and --definition with a @Bean method, a static field, or a"
                    + " static method without parameters, that gives its ShardedGroup, Group or StateMachine:"
                    + " --class-path 'app.jar:lib/*' --definition com.example.Shop.service";

    @Option(
            names = "--definition",
            paramLabel = "CLASS.MEMBER",
            description = "The static field, static method or @Bean method that gives the application's"
                    + " ShardedGroup, Group or StateMachine.")
    private @Nullable String definition;

    @Mixin
    private ClassPathOption classPath = new ClassPathOption();

    public boolean isGiven() {
        return definition != null;
    }

    /** Loads the application, which the caller must close. */
    Application load() {
        if (definition == null) {
            throw CommandException.unusable("This command needs the application's classes. " + HOW);
        }
        int dot = Math.max(definition.lastIndexOf('.'), definition.lastIndexOf('#'));
        try {
            ClassLoader loader = classPath.loader();
            if (loader.getResource(definition.replace('.', '/') + ".class") != null) {
                throw CommandException.unusable(
                        definition + " is a class. Add a dot and the name of its member. " + HOW);
            }
            Class<?> owner = classNamed(definition.substring(0, Math.max(0, dot)), loader);
            String name = definition.substring(dot + 1).replace("()", "");
            Method bean = beanMethod(owner, name);
            SpringBridge spring = new SpringBridge(loader);
            SpringBridge.Loaded loaded = spring.load(bean);
            Object value = bean != null ? loaded.bean() : valueOf(owner, name);
            if (value == null) {
                throw CommandException.unusable(definition + " is null until the application runs. " + HOW);
            }
            return Application.start(value, loader, loaded.settings(), spring::requireNoRefusal);
        } catch (InvocationTargetException | ExceptionInInitializerError thrown) {
            throw CommandException.unusable(definition + " has thrown "
                    + String.valueOf(thrown.getCause()).replaceFirst("\\.?$", ". ") + HOW);
        } catch (ReflectiveOperationException | LinkageError missing) {
            throw CommandException.unusable(definition + " cannot be loaded (" + missing + "). " + HOW);
        }
    }

    /** Also finds a nested class by the name that it has in source code. */
    private static Class<?> classNamed(String name, ClassLoader loader) throws ClassNotFoundException {
        for (String tried = name; ; tried = tried.replaceFirst("\\.([^.]*)$", "\\$$1")) {
            try {
                return Class.forName(tried, true, loader);
            } catch (ClassNotFoundException missing) {
                if (!tried.contains(".")) {
                    throw new ClassNotFoundException(name, missing);
                }
            }
        }
    }

    /** Null unless the member is a method that only Spring can call. */
    private static @Nullable Method beanMethod(Class<?> owner, String name) {
        return Stream.of(owner.getDeclaredMethods())
                .filter(method -> method.getName().equals(name) && TYPES.contains(method.getReturnType()))
                .filter(method -> method.getParameterCount() > 0 || !Modifier.isStatic(method.getModifiers()))
                .filter(method -> Stream.of(method.getAnnotations())
                        .anyMatch(mark -> mark.annotationType().getName().equals(BEAN)))
                .findFirst()
                .orElse(null);
    }

    /** Nothing else is called, because it might start the application. */
    private static Object valueOf(Class<?> owner, String name) throws ReflectiveOperationException {
        for (Method method : owner.getDeclaredMethods()) {
            if (method.getParameterCount() == 0 && isDefinition(method, method.getReturnType(), name)) {
                method.setAccessible(true);
                return method.invoke(null);
            }
        }
        for (Field field : owner.getDeclaredFields()) {
            if (isDefinition(field, field.getType(), name)) {
                field.setAccessible(true);
                return field.get(null);
            }
        }
        throw CommandException.unusable(owner.getName() + " has no suitable member named " + name + ". " + HOW);
    }

    private static boolean isDefinition(Member member, Class<?> type, String name) {
        return member.getName().equals(name) && Modifier.isStatic(member.getModifiers()) && TYPES.contains(type);
    }
}
