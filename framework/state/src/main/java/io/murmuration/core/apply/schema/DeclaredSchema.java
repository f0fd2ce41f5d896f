package io.murmuration.core.apply.schema;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.internal.TypeFingerprint;
import io.murmuration.machine.internal.TypeHistory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes a release of a machine of entities. */
public final class DeclaredSchema {
    /** A description is one log entry. Beyond this size, it has only a hash of each shape, and then none. */
    private static final int SHAPES_BYTES_MAX = 48 << 10;

    /** The entry of the history whose shape is {@link Codec#releaseFacts}. A change of it replaces no description. */
    public static final String FACTS = "!";

    /**
     * The entry whose shape is {@link Codec#samplesBeyond} the {@link #FACTS}. A group records it without waiting for a
     * write. It adopts no release, so the previous one keeps its protection and its retention.
     */
    public static final String SAMPLES = "!!";

    /** The fingerprint that removes the {@link #SAMPLES}. */
    public static final String NO_SAMPLES = SAMPLES + "~";

    private DeclaredSchema() {}

    /** The description at an active machine version. */
    public static StoredSchema of(StateMachine<?> machine, Codec codec, int version) {
        return of(machine, codec, version, true);
    }

    /** Only feature level 8 has the {@link #FACTS}. */
    public static StoredSchema of(StateMachine<?> machine, Codec codec, int version, boolean withFacts) {
        Kinds kinds = Kinds.of(
                Objects.requireNonNull(EntityState.in(machine.initial())).schema());
        MachineOptions.Publishing feed = machine.options().publishing();
        return new StoredSchema(
                kinds.describe(version, codec::storedName),
                bounded(codec.typeShapes()),
                codec.migrationVersions(),
                feed == null
                        ? ""
                        : feedOf(codec.storedName(feed.type()), feed.time().toMillis(), feed.bytes()),
                Set.of(),
                false,
                TypeHistory.EMPTY.adopting(fingerprints(kinds, bareTypes(kinds, machine.options()), codec, withFacts)));
    }

    private static String feedOf(String type, long millis, long bytes) {
        return type + " " + millis + " " + bytes;
    }

    /** The retention in the description of a feed, which must not be empty. */
    static MachineOptions.Publishing limitsOf(String feed) {
        String[] words = feed.split(" ", -1);
        return new MachineOptions.Publishing(
                Object.class,
                Duration.ofMillis(Long.parseLong(words[words.length - 2])),
                Long.parseLong(words[words.length - 1]));
    }

    /** A release describes no shorter retention of events than the stored one until the group has adopted it. */
    static StoredSchema retainingEventsOf(StoredSchema stored, StoredSchema declared) {
        if (stored.feed().isEmpty() || declared.feed().isEmpty() || !differInFacts(stored, declared)) {
            return declared;
        }
        MachineOptions.Publishing before = limitsOf(stored.feed());
        MachineOptions.Publishing own = limitsOf(declared.feed());
        String feed = feedOf(
                declared.feed().replaceFirst(" [0-9]+ [0-9]+$", ""),
                Math.max(before.time().toMillis(), own.time().toMillis()),
                Math.max(before.bytes(), own.bytes()));
        return new StoredSchema(
                declared.relations(),
                declared.shapes(),
                declared.migrations(),
                feed,
                declared.dropped(),
                declared.imported(),
                declared.history());
    }

    /** Whether both descriptions have {@link #FACTS}, and those differ. */
    static boolean differInFacts(StoredSchema one, StoredSchema other) {
        TypeFingerprint facts = one.history().adopted().get(FACTS);
        return facts != null && !facts.equals(other.history().adopted().getOrDefault(FACTS, facts));
    }

    /** The {@link #FACTS} or {@link #SAMPLES} of a description, or nothing. */
    public static String recorded(@Nullable StoredSchema stored, String entry) {
        TypeFingerprint found =
                stored == null ? null : stored.history().adopted().get(entry);
        return found == null ? "" : found.shape();
    }

    /** Whether a state has {@link #SAMPLES}. */
    public static boolean hasSamples(Cells cells) {
        return !recorded(StoredSchema.read(cells), SAMPLES).isEmpty();
    }

    /** The change that makes the {@link #SAMPLES} those of a release, or null if they are. */
    static @Nullable SchemaChange sampling(StoredSchema stored, Codec codec) {
        String earlier = recorded(stored, SAMPLES);
        String samples = codec.samplesBeyond(recorded(stored, FACTS), earlier);
        return samples.equals(earlier) ? null : new SchemaChange(SchemaChange.Step.ADOPT, "", SAMPLES + "~" + samples);
    }

    /** The {@linkplain Codec#editedMigrations mistakes} of a release. The adopted one has none, so it can return. */
    public static Map<String, Predicate<Encoded>> editedMigrations(@Nullable StoredSchema stored, Codec codec) {
        Map<String, Predicate<Encoded>> mistakes = new TreeMap<>();
        if (!recorded(stored, FACTS).equals(codec.releaseFacts())) {
            Stream.of(recorded(stored, FACTS), recorded(stored, SAMPLES))
                    .filter(samples -> !samples.isEmpty())
                    .forEach(samples -> mistakes.putAll(codec.editedMigrations(samples)));
        }
        return mistakes;
    }

    /** The classes of the JDK that are stored on their own, which no shape shows. */
    private static String bareTypes(Kinds kinds, MachineOptions options) {
        List<String> uses = new ArrayList<>();
        kinds.describe(0, Class::getName).forEach((relation, part) -> uses.add(relation + " " + part.type()));
        options.effects().forEach(type -> uses.add("effect " + type.getName()));
        Stream.ofNullable(options.publishing())
                .forEach(feed -> uses.add("event " + feed.type().getName()));
        return uses.stream().filter(use -> use.contains(" java.")).sorted().collect(Collectors.joining(","));
    }

    private static List<String> fingerprints(Kinds kinds, String bareTypes, Codec codec, boolean withFacts) {
        List<String> all = new ArrayList<>(codec.typeFingerprints());
        if (fits(codec.plainFingerprints())) {
            all.addAll(codec.plainFingerprints());
        }
        if (!codec.typeShapes().isEmpty()) {
            all.add(TypeFingerprint.of(
                            TypeHistory.RELEASE,
                            kinds.relations() + " " + new TreeMap<>(codec.typeShapes())
                                    + new TreeMap<>(codec.migrationVersions()) + bareTypes,
                            List.of())
                    .text());
        }
        if (withFacts && !codec.releaseFacts().isEmpty()) {
            all.add(FACTS + "~" + codec.releaseFacts());
        }
        return all;
    }

    private static Map<String, String> bounded(Map<String, String> shapes) {
        if (fits(shapes)) {
            return shapes;
        }
        Map<String, String> hashed = new HashMap<>(shapes);
        hashed.replaceAll((type, shape) -> hashOf(shape));
        return fits(hashed) ? hashed : Map.of();
    }

    /** What stands for a shape in a description that would be too large. */
    public static String hashOf(String shape) {
        return "#" + Integer.toHexString(shape.hashCode());
    }

    private static boolean fits(Object items) {
        return items.toString().getBytes(StandardCharsets.UTF_8).length <= SHAPES_BYTES_MAX;
    }
}
