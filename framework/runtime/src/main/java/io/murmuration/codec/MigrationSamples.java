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
import io.murmuration.codec.cbor.ReachableClasses;
import io.murmuration.codec.cbor.WriteMode;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.internal.ApplicationErrors;
import java.io.IOException;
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
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records what each migration makes of made-up values of its earlier versions, and finds out whether a later release
 * makes the same of them. Only behavior counts, so a migration may be recompiled or rewritten. A sample that the later
 * release cannot read proves nothing, because a real value would then be refused and not misread. Thread-safe.
 */
public final class MigrationSamples {
    /** How many of a migration's first versions are sampled. */
    private static final int VERSIONS_MAX = 16;

    private static final HexFormat HEX = HexFormat.of();

    private final CborSerializer cbor;
    private final Map<String, Class<?>> classes = new HashMap<>();
    private final Map<Migration, MigrationCode> codes = new ConcurrentHashMap<>();

    /**
     * A migration that reads the stored values of a version differently.
     *
     * @param isMistake whether nothing shows that this is intended, so that no such value may be read
     * @param text the problem and its remedy
     */
    public record Change(Class<?> type, int version, boolean isMistake, String text) {}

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
            if (type != null && migrated.contains(cbor.aliases().stored(type)) && takesSamples(type)) {
                MigrationCode code = codeOf(migration);
                facts.put(Topic.MIGRATION_CODE, cbor.aliases().stored(type), List.of(code.hash()));
                for (int from = 1; from < Math.min(migration.current(), VERSIONS_MAX + 1); from++) {
                    Migration.Step step = new Migration.Step(migration, from);
                    List<List<String>> samples = attempt(() -> samplesOf(type, step, code.words()));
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

    private MigrationCode codeOf(Migration migration) {
        return codes.computeIfAbsent(
                migration, any -> MigrationCode.of(migration.code().getClass()));
    }

    /** A read may also run the migrations of the classes within. */
    private boolean takesSamples(Class<?> type) {
        Set<Class<?>> within = ReachableClasses.from(cbor.mapper().constructType(type));
        return cbor.migrations().all().stream()
                .filter(migration ->
                        within.stream().anyMatch(each -> each.getName().equals(migration.type())))
                .allMatch(migration -> codeOf(migration).takesSamples());
    }

    private List<List<String>> samplesOf(Class<?> type, Migration.Step step, List<String> words) {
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
        return new MigrationProbe(step, reading(manifest), cbor.mapper(), current, words)
                .samples().stream()
                        .map(sample -> List.of(
                                manifest,
                                HEX.formatHex(sample.stored()),
                                form.manifest(),
                                HEX.formatHex(sample.result())))
                        .filter(fields -> "".equals(attempt(() -> differenceIn(Recorded.of(fields)))))
                        .toList();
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

    /** The stored names of the types whose migrations cannot be compared with those of a release. */
    public Set<String> uncompared(ReleaseFacts facts, Set<String> migrated) {
        Set<String> names = new TreeSet<>(migrated);
        facts.about(Topic.MIGRATION).forEach((name, fields) -> {
            if (!Boolean.FALSE.equals(attempt(() -> takesSamples(classOf(Recorded.of(fields)))))) {
                names.remove(name.split(" ", -1)[0]);
            }
        });
        return names;
    }

    /** One change for each version of which a migration contradicts a recorded sample. */
    public List<Change> changesSince(ReleaseFacts facts) {
        Map<String, List<Recorded>> byVersion = new TreeMap<>();
        for (Topic topic : List.of(Topic.MIGRATION, Topic.MIGRATION_VARIANT)) {
            facts.about(topic)
                    .forEach((name, fields) -> byVersion
                            .computeIfAbsent(name.substring(0, name.lastIndexOf(' ')), any -> new ArrayList<>())
                            .add(Recorded.of(fields)));
        }
        return byVersion.values().stream()
                .flatMap(samples -> Stream.ofNullable(attempt(() -> changeOf(samples, facts))))
                .toList();
    }

    /** See {@link Codec#editedMigrations}. {@code forms} returns the mapping that reads a manifest, or throws. */
    Map<String, Predicate<Encoded>> mistakesSince(ReleaseFacts facts, Function<String, CborMapping> forms) {
        Map<String, Predicate<Encoded>> mistakes = new TreeMap<>();
        for (Change change : changesSince(facts)) {
            if (change.isMistake()) {
                mistakes.put(
                        change.text(),
                        value -> value.serializer() == CborSerializer.IDENTIFIER
                                && holds(() -> forms.apply(value.manifest()).migrates(change.type())
                                        && versionIn(value, change.type()) == change.version()));
            }
        }
        return mistakes;
    }

    private int versionIn(Encoded value, Class<?> type) {
        Manifest manifest = Manifest.parse(GroupCodec.typeOf(value.manifest()));
        return cbor.aliases().names(type.getName()).stream()
                .mapToInt(manifest::versionOf)
                .max()
                .orElse(1);
    }

    private Class<?> classOf(Recorded sample) {
        return reading(sample.manifest()).type().getRawClass();
    }

    private @Nullable Change changeOf(List<Recorded> samples, ReleaseFacts facts) {
        Recorded first = samples.getFirst();
        Class<?> type = classOf(first);
        String name = Manifest.parse(first.manifest()).type();
        int from = Manifest.parse(first.manifest()).versionOf(name);
        int before = Manifest.parse(first.resultManifest()).versionOf(name);
        Manifest own = Manifest.parse(reading(first.manifest()).manifest());
        int now = own.versionOf(own.type());
        String difference = now < before || !takesSamples(type)
                ? null
                : samples.stream()
                        .flatMap(sample -> Stream.ofNullable(attempt(() -> differenceIn(sample))))
                        .filter(text -> !text.isEmpty())
                        .findFirst()
                        .orElse(null);
        if (difference == null) {
            return null;
        }
        String subject = "The migration of " + name;
        if (now > before && convertsTwice(samples)) {
            return new Change(
                    type,
                    before,
                    true,
                    subject + " converts version " + before + " as if it were version " + from + ", so it converts"
                            + " values twice: " + difference + ". Let transform check fromVersion before each step.");
        }
        String problem = subject + " reads version " + from + " differently than before";
        String rewritten = " Values that commands have rewritten meanwhile keep the former result.";
        if (now > before) {
            return new Change(
                    type,
                    from,
                    false,
                    problem + ": " + difference + ". Deploy it only if that is a correction." + rewritten);
        }
        List<String> code = facts.about(Topic.MIGRATION_CODE).get(name);
        if (cbor.migrations().all().stream()
                .anyMatch(each -> each.type().equals(type.getName())
                        && List.of(codeOf(each).hash()).equals(code))) {
            // No rollback would help, so a refusal could stop every node at its next restart.
            return new Change(
                    type,
                    from,
                    false,
                    problem + ", although its code is the same: " + difference + ". Let it depend only on the stored"
                            + " value, and not on settings, resources or the order of a hash table.");
        }
        return new Change(
                type,
                from,
                true,
                problem + ", but still has version " + now + ": " + difference + ". Undo that edit. If it is a"
                        + " correction, raise currentVersion to " + (now + 1) + ", and let transform return version "
                        + now + " unchanged." + rewritten);
    }

    /** Whether the version of the recorded results is read like that of the values, by a step that must run once. */
    private boolean convertsTwice(List<Recorded> samples) {
        CborMapping earlier = reading(samples.getFirst().manifest());
        CborMapping later = reading(samples.getFirst().resultManifest());
        List<byte[]> values =
                samples.stream().map(sample -> HEX.parseHex(sample.stored())).toList();
        return values.stream()
                        .allMatch(value -> attempt(() -> earlier.read(value)) == null
                                || holds(() -> isSame(earlier, earlier.read(value), later.read(value))))
                && values.stream()
                        .anyMatch(value -> holds(() -> {
                            Object once = earlier.read(value);
                            return !isSame(earlier, once, later.read(earlier.write(once, WriteMode.TAGGED)));
                        }));
    }

    private static boolean holds(Callable<@Nullable Boolean> condition) {
        return Boolean.TRUE.equals(attempt(condition));
    }

    /** Returns an empty text if this release reads the value and its recorded result as the same. */
    private String differenceIn(Recorded sample) throws IOException {
        CborMapping form = reading(sample.manifest());
        byte[] stored = HEX.parseHex(sample.stored());
        byte[] result = HEX.parseHex(sample.result());
        Object now = form.read(stored);
        Object before = reading(sample.resultManifest()).read(result);
        if (isSame(form, now, before)) {
            return "";
        }
        String reread = textOf(form.write(before, WriteMode.TAGGED));
        return "the made-up value " + textOf(stored) + " became " + textOf(result)
                + (reread.equals(textOf(result)) ? "" : " (which is now read as " + reread + ")")
                + ", and now becomes " + textOf(form.write(now, WriteMode.TAGGED));
    }

    private static boolean isSame(CborMapping form, Object one, Object other) throws IOException {
        return one.equals(other)
                || Arrays.equals(
                        form.canonical(one, form.write(one, WriteMode.TAGGED)),
                        form.canonical(other, form.write(other, WriteMode.TAGGED)));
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
