package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import io.murmuration.actor.cbor.Aliases;
import io.murmuration.actor.cbor.CborMapping;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.actor.cbor.Migrations;
import io.murmuration.codec.cbor.Manifest;
import io.murmuration.codec.cbor.Migration;
import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.machine.internal.RequestOrAnswer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The manifests that one group can read: those that it writes, and those of other versions. Thread-safe. */
final class Manifests {
    /** Other nodes choose the manifests. Beyond this many, each is resolved again. */
    private static final int RESOLVED_MAX = 1_024;

    private final CborSerializer cbor;
    private final StateTypes stateTypes;
    private final Set<String> classes = new HashSet<>();
    private final Map<String, CborMapping> written = new HashMap<>();
    private final Map<String, CborMapping> byJavaName = new HashMap<>();
    private final Map<String, CborMapping> resolved = new ConcurrentHashMap<>();

    /**
     * Creates the table.
     *
     * @param forms the mappings of the group's top-level types
     * @param classes all classes that its values may contain
     */
    Manifests(CborSerializer cbor, Collection<CborMapping> forms, Set<Class<?>> classes, StateTypes stateTypes) {
        this.cbor = cbor;
        this.stateTypes = stateTypes;
        classes.forEach(type -> this.classes.add(type.getName()));
        for (CborMapping form : forms) {
            written.put(form.manifest(), form);
            byJavaName.put(form.type().toCanonical(), form);
        }
    }

    /** The mapping that writes this manifest, or null. */
    @Nullable
    CborMapping writing(String manifest) {
        return written.get(manifest);
    }

    /**
     * The mapping that reads this manifest.
     *
     * @throws CodecException if there is none
     */
    CborMapping reading(String manifest) {
        CborMapping form = written.get(manifest);
        form = form != null ? form : resolved.get(manifest);
        if (form != null) {
            return form;
        }
        form = required(manifest, cbor.migrations().resolve(manifest, classes::contains, byJavaName::get));
        if (resolved.size() < RESOLVED_MAX) {
            resolved.put(manifest, form);
        }
        return form;
    }

    /** Like {@link #reading}, for a state, whose type arguments may have been inferred. */
    CborMapping readingState(String manifest) {
        CborMapping form = written.get(manifest);
        return form != null
                ? form
                : required(manifest, cbor.migrations().resolve(manifest, classes::contains, this::stateForm));
    }

    private @Nullable CborMapping stateForm(String name) {
        JavaType inferred = byJavaName.containsKey(name) || !name.endsWith(">") ? null : stateTypes.parse(name);
        return inferred == null ? byJavaName.get(name) : cbor.form(inferred);
    }

    private static CborMapping required(String manifest, @Nullable CborMapping form) {
        if (form == null && RequestOrAnswer.isNamedIn(manifest)) {
            throw new CodecException(
                    "The request or answer " + manifest + " cannot be decoded. Keep the command's onAnswer and the"
                            + " types of its reply and rejection, or add the former name of a renamed class to "
                            + Aliases.PATH + ". If a later version uses it, deploy that version on this node too.",
                    null);
        }
        if (form == null && manifest.startsWith("java.") && !manifest.contains("<")) {
            throw new CodecException(StoredNumbers.whyNoConversion(manifest), null);
        }
        if (form == null) {
            throw new CodecException(
                    "The type " + manifest
                            + " is not a command, reply or state type of this group, so it cannot be decoded. If it"
                            + " was renamed or moved, add \"its.current.Name\" = \""
                            + Manifest.parse(manifest).type()
                            + "\" to " + Aliases.PATH + ", or a JacksonMigration to " + Migrations.PATH
                            + ". Otherwise, if an earlier version of the application used it, keep its record and its"
                            + " fold. If a later version uses it, deploy that version on this node too.",
                    null);
        }
        return form;
    }

    boolean canRead(String manifest) {
        try {
            reading(manifest);
            return true;
        } catch (CodecException e) {
            return false;
        }
    }

    /** What members announce: a name for each type, alias and version that this node can read. */
    Set<String> announced() {
        Set<String> names = new HashSet<>();
        for (CborMapping form : written.values()) {
            names.add(Manifest.parse(form.manifest()).type());
            cbor.aliases().names(form.type().toCanonical()).stream()
                    .filter(this::canRead)
                    .forEach(names::add);
        }
        for (Migration migration : cbor.migrations().all()) {
            for (String name : cbor.aliases().names(migration.type())) {
                for (int version = 1; version <= migration.supported(); version++) {
                    if ((version > 1 && classes.contains(migration.type())) || canRead(name + "#" + version)) {
                        names.add(announced(name, version));
                    }
                }
            }
        }
        return Set.copyOf(names);
    }

    /** The names from {@link #announced()} that a member needs to read a manifest. */
    static Set<String> needed(String manifest) {
        Manifest parsed = Manifest.parse(manifest);
        Set<String> names = new HashSet<>();
        names.add(announced(parsed.type(), parsed.versionOf(parsed.type())));
        parsed.versions().forEach((name, version) -> names.add(announced(name, version)));
        return names;
    }

    /** Avoids '#', because a leader ignores a missing part of a type that a member does not list. */
    private static String announced(String name, int version) {
        return version == 1 ? name : name + "@" + version;
    }
}
