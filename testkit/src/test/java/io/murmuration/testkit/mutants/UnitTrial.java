package io.murmuration.testkit.mutants;

import io.murmuration.testkit.sim.model.Invariant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Runs one unit test of the framework against patched code, for bugs that the simulator does not find reliably. */
final class UnitTrial implements Trial {
    private final Class<?> type;
    private final String method;

    UnitTrial(Class<?> type, String method) {
        this.type = type;
        this.method = method;
    }

    @Override
    public @Nullable Finding run(long seed) {
        // Pekko loads serializers through the context loader, and they must be the mutant's classes.
        ClassLoader outer = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(type.getClassLoader());
        List<Path> directories = new ArrayList<>();
        try {
            Constructor<?> constructor = type.getDeclaredConstructor();
            constructor.setAccessible(true);
            Method test = type.getDeclaredMethod(method);
            test.setAccessible(true);
            Object instance = constructor.newInstance();
            for (Field field : type.getDeclaredFields()) {
                if (field.isAnnotationPresent(TempDir.class) && !Modifier.isStatic(field.getModifiers())) {
                    directories.add(Files.createTempDirectory("mutant"));
                    field.setAccessible(true);
                    field.set(instance, directories.getLast());
                }
            }
            for (Method each : type.getDeclaredMethods()) {
                if (each.isAnnotationPresent(BeforeEach.class)) {
                    each.setAccessible(true);
                    each.invoke(instance);
                }
            }
            test.invoke(instance);
            return null;
        } catch (InvocationTargetException thrown) {
            if (thrown.getCause() instanceof IncompatibleClassChangeError changed) {
                throw new IllegalStateException("The patch changes a signature. Patch its users too.", changed);
            }
            if (Stream.<Throwable>iterate(thrown, Objects::nonNull, Throwable::getCause)
                    .anyMatch(UnitTrial::isWallClockTimeout)) {
                throw new IllegalStateException("The test has timed out, which says nothing about the patch.", thrown);
            }
            String report = String.valueOf(thrown.getCause());
            String by = Stream.of(Invariant.values())
                    .map(Invariant::name)
                    .filter(name -> report.contains(name + " "))
                    .findFirst()
                    .orElse(type.getSimpleName() + "#" + method);
            return new Finding(by, report);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "There is no unit test " + type.getSimpleName() + "#" + method + " without parameters.", e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            Thread.currentThread().setContextClassLoader(outer);
            directories.forEach(UnitTrial::delete);
        }
    }

    private static void delete(Path directory) {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.toList().reversed()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A timeout in simulated time does not come from the JDK. */
    private static boolean isWallClockTimeout(Throwable thrown) {
        return thrown instanceof TimeoutException
                && thrown.getStackTrace().length > 0
                && thrown.getStackTrace()[0].getClassName().startsWith("java.util.concurrent.");
    }
}
