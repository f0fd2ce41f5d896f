package io.murmuration.codec;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.actor.cbor.CborMapping;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.ReleaseFacts.Topic;
import io.murmuration.codec.cbor.CborTree;
import io.murmuration.codec.cbor.Manifest;
import io.murmuration.codec.cbor.Migration;
import io.murmuration.codec.cbor.MigrationProbe;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.codec.cbor.WriteMode;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.internal.ApplicationErrors;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.StringEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.jspecify.annotations.Nullable;

/**
 * Records what each migration makes of made-up values of its earlier versions, and finds out whether a later release
 * makes the same of them. Only behavior counts, so a migration may be recompiled or rewritten. A sample that the later
 * release cannot read proves nothing, because a real value would then be refused and not misread. Thread-safe.
 */
public final class MigrationSamples {
    /** How many of a migration's first versions are sampled. */
    private static final int VERSIONS_MAX = 16;

    private static final int WORDS_MAX = 48;

    /** Results that depend on these would make a node refuse its own release after a restart. */
    private static final Set<String> ENVIRONMENT =
            Set.of("now", "currentTimeMillis", "getenv", "getProperty", "getDefault", "systemDefault");

    private static final HexFormat HEX = HexFormat.of();

    private final CborSerializer cbor;
    private final Map<String, Class<?>> classes = new HashMap<>();

    /**
     * A migration that reads an earlier version differently.
     *
     * @param keepsVersion whether it has the recorded version, so that nothing shows that the change is intended
     * @param text the problem and its remedy
     */
    public record Change(boolean keepsVersion, String text) {}

    /** A value with its manifest, and the result with its own. */
    private record Recorded(String manifest, String stored, String resultManifest, String result) {
        static Recorded of(List<String> fields) {
            return new Recorded(fields.get(0), fields.get(1), fields.get(2), fields.get(3));
        }
    }

    MigrationSamples(CborSerializer cbor, Set<Class<?>> classes) {
        this.cbor = cbor;
        classes.forEach(type -> this.classes.put(type.getName(), type));
    }

    /** Adds the samples of the migrations of these types, by their stored names. */
    void addTo(ReleaseFacts facts, Set<String> migrated) {
        for (Migration migration : cbor.migrations().all()) {
            Class<?> type = classes.get(migration.type());
            if (type != null && migrated.contains(cbor.aliases().stored(type))) {
                List<PoolEntry> constants = constantsOf(migration.code().getClass());
                for (int from = 1; from < Math.min(migration.current(), VERSIONS_MAX + 1); from++) {
                    Migration.Step step = new Migration.Step(migration, from);
                    List<List<String>> samples = attempt(() -> samplesOf(type, step, constants));
                    for (int at = 0; samples != null && at < samples.size(); at++) {
                        facts.put(
                                at == 0 ? Topic.MIGRATION : Topic.MIGRATION_VARIANT,
                                cbor.aliases().stored(type) + " " + from + " " + at,
                                samples.get(at));
                    }
                }
            }
        }
    }

    private List<List<String>> samplesOf(Class<?> type, Migration.Step step, List<PoolEntry> constants) {
        if (constants.stream().anyMatch(MigrationSamples::readsEnvironment)) {
            return List.of();
        }
        CborMapping form = cbor.form(cbor.mapper().constructType(type));
        SortedMap<String, Integer> versions =
                new TreeMap<>(Manifest.parse(form.manifest()).versions());
        String name = cbor.aliases().stored(type);
        versions.put(name, step.from());
        String manifest = new Manifest(name, versions).toString();
        JsonNode current = Objects.requireNonNullElse(
                attempt(() -> treeOf(
                        form.write(Objects.requireNonNull(new SampleCommand(type, -1).with("")), WriteMode.TAGGED))),
                cbor.mapper().createObjectNode());
        return new MigrationProbe(step, reading(manifest), cbor.mapper(), current, wordsIn(constants))
                .samples().stream()
                        .map(sample -> List.of(
                                manifest,
                                HEX.formatHex(sample.stored()),
                                form.manifest(),
                                HEX.formatHex(sample.result())))
                        .filter(fields -> "".equals(attempt(() -> differenceIn(Recorded.of(fields)))))
                        .toList();
    }

    private static boolean readsEnvironment(PoolEntry constant) {
        return constant instanceof MethodRefEntry method
                && method.owner().asInternalName().startsWith("java/")
                && ENVIRONMENT.contains(method.name().stringValue());
    }

    /** The texts in a migration lead into its branches. */
    private static List<String> wordsIn(List<PoolEntry> constants) {
        return constants.stream()
                .map(each -> each instanceof StringEntry text ? text.stringValue() : "")
                .filter(text -> text.matches("\\p{L}[\\p{L}\\p{N}_. -]{0,39}"))
                .distinct()
                .sorted()
                .limit(WORDS_MAX)
                .toList();
    }

    private static List<PoolEntry> constantsOf(Class<?> migration) {
        List<PoolEntry> all = new ArrayList<>();
        for (Class<?> each = migration; each != JacksonMigration.class; each = each.getSuperclass()) {
            try (InputStream in = each.getResourceAsStream("/" + each.getName().replace('.', '/') + ".class")) {
                if (in != null) {
                    ClassFile.of().parse(in.readAllBytes()).constantPool().forEach(all::add);
                }
            } catch (IOException | IllegalArgumentException unreadable) {
                // The samples then have only ordinary texts.
            }
        }
        return all;
    }

    /** Describes each migration that has so far built an inner value whose meaning depends on its version. */
    public List<String> doubts() {
        return cbor.migrations().all().stream()
                .filter(migration -> !migration.doubtful().isEmpty())
                .map(migration -> "The migration of " + migration.type() + " builds a value of "
                        + String.join(", ", migration.doubtful()) + " from nodes. It counts as the stored version of"
                        + " that class, which can differ between entities, and is migrated afterwards. Build it as a"
                        + " Java object in today's form, as in node.putPOJO(name, value), which is never migrated.")
                .toList();
    }

    /** One change for each migration that contradicts a recorded sample. */
    public List<Change> changesSince(ReleaseFacts facts) {
        Map<String, Change> changes = new TreeMap<>();
        for (Topic topic : List.of(Topic.MIGRATION, Topic.MIGRATION_VARIANT)) {
            facts.about(topic)
                    .forEach((name, fields) -> changes.computeIfAbsent(
                            name.split(" ", -1)[0], type -> attempt(() -> changeOf(type, Recorded.of(fields)))));
        }
        return List.copyOf(changes.values());
    }

    private @Nullable Change changeOf(String type, Recorded sample) throws IOException {
        int before = Manifest.parse(sample.resultManifest()).versionOf(type);
        Manifest own = Manifest.parse(reading(sample.manifest()).manifest());
        int now = own.versionOf(own.type());
        String difference = now < before ? "" : differenceIn(sample);
        if (difference.isEmpty()) {
            return null;
        }
        String problem = "The migration of " + type + " reads version "
                + Manifest.parse(sample.manifest()).versionOf(type) + " differently than before"
                + (now == before ? ", but still has version " + now : "") + ": " + difference + ".";
        return new Change(
                now == before,
                problem
                        + (now == before
                                ? " Undo that edit. If it is a correction, raise currentVersion to " + (now + 1)
                                        + ", and let transform return version " + now + " unchanged."
                                : " Deploy it only if that is a correction.")
                        + " Values that commands have rewritten meanwhile keep the former result.");
    }

    /** Returns an empty text if this release reads the value and its recorded result as the same. */
    private String differenceIn(Recorded sample) throws IOException {
        CborMapping form = reading(sample.manifest());
        byte[] stored = HEX.parseHex(sample.stored());
        Object now = form.read(stored);
        Object before = reading(sample.resultManifest()).read(HEX.parseHex(sample.result()));
        byte[] written = form.write(now, WriteMode.TAGGED);
        byte[] recorded = form.write(before, WriteMode.TAGGED);
        if (now.equals(before) || Arrays.equals(form.canonical(now, written), form.canonical(before, recorded))) {
            return "";
        }
        return "the made-up value " + textOf(stored) + " became " + textOf(recorded) + ", and now becomes "
                + textOf(written);
    }

    private static String textOf(byte[] value) throws IOException {
        return Printable.of(treeOf(value).toString(), 200);
    }

    private static JsonNode treeOf(byte[] value) throws IOException {
        return CborTree.read(Parsers.cbor(), value);
    }

    /** Unlike the group's codec, it also reads the classes that occur only within others. */
    private CborMapping reading(String manifest) {
        return Objects.requireNonNull(cbor.migrations()
                .resolve(
                        manifest,
                        classes::containsKey,
                        name -> classes.containsKey(name)
                                ? cbor.form(cbor.mapper().constructType(classes.get(name)))
                                : null));
    }

    /** Returns null if the application's code throws, or a value cannot be read. */
    private static <T> @Nullable T attempt(Callable<@Nullable T> code) {
        try {
            return code.call();
        } catch (Throwable unexpected) {
            ApplicationErrors.rethrowIfFatal(unexpected);
            return null;
        }
    }
}
