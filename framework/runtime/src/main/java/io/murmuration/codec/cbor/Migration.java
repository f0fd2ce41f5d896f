package io.murmuration.codec.cbor;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.actor.cbor.Aliases;
import io.murmuration.actor.cbor.Migrations;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.machine.internal.ApplicationErrors;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.jspecify.annotations.Nullable;

/**
 * One of the application's migrations, with its versions read once and its failures explained.
 *
 * @param type the name of the class that it is configured for
 * @param doubtful the classes of which it has built a value from nodes that two of their versions read differently
 */
public record Migration(String type, JacksonMigration code, int current, int supported, Set<String> doubtful) {
    /** Members announce each version that they can read. */
    private static final int VERSION_MAX = 1_000;

    /** A migration and the version that it has to convert. */
    public record Step(Migration migration, int from) {
        /** A manifest omits version 1, and so does not show whether the data has the class at all. */
        boolean isAssumed() {
            return from == 1;
        }

        /** The steps from each later version, including the current one. */
        List<Step> later() {
            return IntStream.rangeClosed(from + 1, migration.current)
                    .mapToObj(version -> new Step(migration, version))
                    .toList();
        }

        JsonNode transform(JsonNode stored) {
            return from == migration.current
                    ? stored
                    : migration.call(from, () -> migration.code.transform(from, stored));
        }
    }

    /**
     * Instantiates a migration.
     *
     * @throws IllegalArgumentException if that fails, or its versions are invalid
     */
    public static Migration create(String type, String className, ExtendedActorSystem system) {
        Class<?> found = Aliases.find(system.dynamicAccess().classLoader(), className);
        if (found == null || !JacksonMigration.class.isAssignableFrom(found)) {
            throw Migrations.invalid(
                    type, "names " + className + ", which is no subclass of JacksonMigration on the class path.");
        }
        Migration made;
        try {
            var constructor = found.asSubclass(JacksonMigration.class).getDeclaredConstructor();
            constructor.setAccessible(true);
            JacksonMigration code = constructor.newInstance();
            made = new Migration(
                    type, code, code.currentVersion(), code.supportedForwardVersion(), new ConcurrentSkipListSet<>());
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            throw Migrations.invalid(
                    type,
                    "names " + className + ", which cannot be created with a constructor without parameters: "
                            + (e.getCause() == null ? e : e.getCause()));
        }
        if (made.current < 1 || made.supported < made.current || made.supported > VERSION_MAX) {
            throw Migrations.invalid(
                    type,
                    "has currentVersion " + made.current + " and supportedForwardVersion " + made.supported
                            + ". Both must be between 1 and " + VERSION_MAX + ", and the second not below the first.");
        }
        return made;
    }

    /** The class that a stored version is decoded as. */
    public String className(int from) {
        return from == current ? type : call(from, () -> code.transformClassName(from, type));
    }

    private <T> T call(int from, Supplier<@Nullable T> method) {
        T result;
        try {
            result = method.get();
        } catch (Throwable any) {
            Throwable e = ApplicationErrors.caught(any);
            throw failed(from, "it threw " + e, e);
        }
        if (result == null) {
            throw failed(from, "it returned null", null);
        }
        return result;
    }

    CodecException failed(int from, String why, @Nullable Throwable cause) {
        return new CodecException(
                "The migration " + code.getClass().getName() + " cannot convert version " + from + " of " + type + ": "
                        + why + ". The stored data is unchanged; deploy a corrected migration. If the data was"
                        + " imported without it, repeat the import with the node's migrations instead.",
                cause);
    }
}
