package io.murmuration.actor.cbor;

import com.fasterxml.jackson.databind.JavaType;
import com.typesafe.config.ConfigObject;
import io.murmuration.codec.cbor.InstanceFields;
import io.murmuration.codec.cbor.Manifest;
import io.murmuration.codec.cbor.Migration;
import io.murmuration.codec.cbor.ReachableClasses;
import io.murmuration.core.model.Codec.CodecException;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * The configured migrations. They determine the {@link Manifest} that a type is written under, and how a stored
 * manifest is read. Stored names are only looked up among the caller's classes, and never loaded. Immutable.
 */
public final class Migrations {
    /** The configuration path. */
    public static final String PATH = "pekko.serialization.jackson.murmuration-cbor.migrations";

    static final Migrations NONE = new Migrations(Aliases.NONE);

    private final Aliases aliases;

    /** By Java name, or by the former name of a class that the migration renames. */
    private final Map<String, Migration> byType = new TreeMap<>();

    private Migrations(Aliases aliases) {
        this.aliases = aliases;
    }

    /**
     * Creates the migrations.
     *
     * @throws IllegalArgumentException if an entry is invalid
     */
    static Migrations of(ConfigObject entries, Aliases aliases, ExtendedActorSystem system) {
        Migrations migrations = new Migrations(aliases);
        Predicate<String> exists = name -> Aliases.find(system.dynamicAccess().classLoader(), name) != null;
        entries.forEach((key, value) -> {
            if (!(value.unwrapped() instanceof String className)) {
                throw invalid(key, "is not the name of a class. Put a key that contains dots in quotes.");
            }
            String type = exists.test(key) ? key : aliases.current(key, exists);
            if (migrations.byType.put(type, Migration.create(type, className, system)) != null) {
                throw invalid(key, "is the second migration of " + type + ", by an alias. Merge them.");
            }
        });
        return migrations;
    }

    public static IllegalArgumentException invalid(String key, String problem) {
        return new IllegalArgumentException("The entry \"" + key + "\" of " + PATH + " " + problem);
    }

    /** All migrations, sorted by their types. */
    public Collection<Migration> all() {
        return byType.values();
    }

    /**
     * Checks that every migration can take effect.
     *
     * @param intercepted whether a migration can run before a class is decoded
     * @throws IllegalArgumentException for the first that cannot
     */
    void check(ClassLoader loader, Predicate<Class<?>> intercepted) {
        for (Migration migration : all()) {
            Class<?> type = Aliases.find(loader, migration.type());
            if (type == null) {
                checkRenames(migration, loader);
            } else if (Modifier.isAbstract(type.getModifiers()) && !type.isEnum()) {
                throw invalid(migration.type(), "names an abstract type. Add an entry for each class that changed.");
            } else if (InstanceFields.isJdk(type) || !intercepted.test(type)) {
                throw invalid(
                        migration.type(),
                        "names a class of the JDK, a collection or a class with its own deserializer. Migrate the"
                                + " record that contains it.");
            }
        }
    }

    private void checkRenames(Migration migration, ClassLoader loader) {
        Predicate<String> exists = name -> Aliases.find(loader, name) != null;
        try {
            if (IntStream.rangeClosed(1, migration.supported())
                    .noneMatch(from -> exists.test(aliases.current(migration.className(from), exists)))) {
                throw invalid(
                        migration.type(),
                        "names no class on the class path, and neither does its transformClassName for a version other"
                                + " than currentVersion. Write a nested class as a.Outer$Inner.");
            }
        } catch (CodecException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** The manifest that values of a type are written under. */
    public String manifestOf(JavaType type) {
        SortedMap<String, Integer> versions = new TreeMap<>();
        within(type).forEach((each, migration) -> versions.put(aliases.stored(each), migration.current()));
        return new Manifest(aliases.storedIn(type.toCanonical()), versions).toString();
    }

    private Map<Class<?>, Migration> within(JavaType type) {
        Map<Class<?>, Migration> found = new HashMap<>();
        if (!byType.isEmpty()) {
            for (Class<?> each : ReachableClasses.from(type)) {
                Migration migration = byType.get(each.getName());
                if (migration != null) {
                    found.put(each, migration);
                }
            }
        }
        return found;
    }

    /**
     * Finds out how to read a stored manifest.
     *
     * @param known whether a class with this Java name may be decoded
     * @param forms returns the mapping of a type, given its canonical Java name, or null if there is none
     * @return the mapping, which runs any migrations when it reads; null if the type is unknown
     * @throws CodecException if a version is not supported, or a migration fails
     */
    public @Nullable CborMapping resolve(
            String manifest, Predicate<String> known, Function<String, @Nullable CborMapping> forms) {
        Manifest stored = Manifest.parse(manifest);
        Resolution resolution = new Resolution(stored, known);
        CborMapping form = forms.apply(Aliases.replaceNames(stored.type(), resolution::classOf));
        if (form == null) {
            return null;
        }
        stored.versions().forEach((name, version) -> {
            String type = resolution.classOf(name);
            if (version > 1 && resolution.migrationOf(name) == null) {
                throw tooNew(type, version, 1);
            }
        });
        within(form.type()).forEach((type, migration) -> {
            if (migration.current() > 1 && !resolution.named.contains(type.getName())) {
                resolution.steps.put(type.getName(), new Migration.Step(migration, 1));
            }
        });
        return form.migrating(resolution.steps);
    }

    private static CodecException tooNew(String type, int version, int supported) {
        return new CodecException(
                "The data has version " + version + " of " + type + ", but this node reads only up to version "
                        + supported + ". Deploy the release that wrote it, with its entry in " + PATH
                        + ". If the class was renamed since, add its former name to " + Aliases.PATH + ".",
                null);
    }

    /** Collects the migrations that the classes named in one manifest need. */
    private final class Resolution {
        private final Manifest stored;
        private final Predicate<String> known;
        private final Set<String> named = new HashSet<>();
        private final Map<String, Migration.Step> steps = new HashMap<>();

        Resolution(Manifest stored, Predicate<String> known) {
            this.stored = stored;
            this.known = known;
        }

        @Nullable
        Migration migrationOf(String name) {
            return byType.get(aliases.current(name, known.or(byType::containsKey)));
        }

        String classOf(String name) {
            Migration migration = migrationOf(name);
            int version = stored.versionOf(name);
            if (migration == null) {
                return aliases.current(name, known);
            }
            if (version > migration.supported()) {
                throw tooNew(migration.type(), version, migration.supported());
            }
            String renamed = migration.className(version);
            String type = known.test(renamed) ? renamed : aliases.current(renamed, known);
            named.add(type);
            if (version != migration.current()) {
                steps.put(type, new Migration.Step(migration, version));
            }
            return type;
        }
    }
}
