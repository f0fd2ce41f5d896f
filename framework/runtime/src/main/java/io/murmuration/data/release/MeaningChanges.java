package io.murmuration.data.release;

import static io.murmuration.data.release.Verdict.BREAKING;
import static io.murmuration.data.release.Verdict.STEP;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.codec.GroupCodec;
import io.murmuration.codec.ReleaseFacts;
import io.murmuration.codec.ReleaseFacts.Topic;
import io.murmuration.core.apply.leader.UnreadableValues;
import io.murmuration.core.apply.schema.DeclaredSchema;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.Command;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.internal.EntitySchema;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kind;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.StoredRelations;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.internal.TimerKey;
import io.murmuration.machine.spi.StateWrapper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the edits of a machine of entities that leave every value readable, but change what it means: those of initial
 * entities, keys, partitions, annotations, migrations, the retention of idempotency keys and the types of replies.
 */
final class MeaningChanges {

    private static final String KEEP_KEYS = " Stored entities keep their kinds and keys, so the command would miss"
            + " them. Restore the key function and the kind. To change keys, export the data, edit them, and import it"
            + " into a new service.";

    private static final String KEEP_REPLY = " Idempotency keys and pending answers keep the former type, and callers"
            + " with the other release expect their own. Keep the command as it was, and add a new one with the new"
            + " type.";

    private final ReleaseReport report;
    private final Codec codec;
    private final EntitySchema<?> schema;
    private final Kinds kinds;
    private final @Nullable StoredSchema stored;
    private final ReleaseFacts before;
    private final ReleaseFacts after;
    private final List<Class<?>> answers;
    private final Predicate<Encoded> retired;
    private final Map<String, Predicate<Encoded>> misread;

    MeaningChanges(ReleaseCheck release, @Nullable StoredSchema stored) {
        this.report = release.report();
        this.codec = release.codec();
        this.schema = Objects.requireNonNull(EntityState.in(release.machine().initial()))
                .schema();
        this.kinds = Kinds.of(schema);
        this.stored = stored;
        this.before = ReleaseFacts.in(stored);
        this.after = ReleaseFacts.of(release.machine(), codec);
        this.retired = UnreadableValues.retiredReplies(stored, codec);
        this.misread = DeclaredSchema.editedMigrations(stored, codec);
        this.answers = release.machine().commands().stream()
                .map(TypeFactory.defaultInstance()::constructType)
                .flatMap(command -> Stream.of(Command.class, Rejects.class)
                        .flatMap(generic -> Stream.of(command.findTypeParameters(generic))))
                .<Class<?>>map(JavaType::getRawClass)
                .filter(type -> type != Object.class)
                .distinct()
                .toList();
    }

    /** Reports what the declarations show. */
    void compare(Snapshot head, boolean sharded) {
        Kind first = kinds.all().get(0);
        if (before.about(Topic.INITIAL).containsKey(first.name())) {
            compareRecordedInitial(first); // The head has that of whichever release took the backup.
        } else {
            compareInitial(first, () -> contentOf(codec.decodeState(head.state())));
        }
        kinds.all().stream().skip(1).forEach(this::compareRecordedInitial);
        compareRetention();
        compareAnnotations();
        compareMigrations();
        if (!sharded) {
            comparePartitions(); // The rule of a service is in the names of its shards.
        }
        compareKeys();
        if (knowsReplies()) {
            compareReplies();
            compareUses(Topic.COMMAND, "a command");
            compareUses(Topic.EFFECT, "an effect or a sent command");
            compareUses(Topic.REQUEST, "a request");
        } else {
            report.skipped("The backup records no types of replies, as in 0.5.0 and earlier. A changed one therefore"
                    + " shows only if it is a new type, or if no command has the type of a kept reply.");
            inferReplies();
        }
    }

    /** Whether the types of replies were compared command by command. */
    boolean knowsReplies() {
        return !before.about(Topic.COMMAND).isEmpty();
    }

    /** Whether a node ignores a kept reply, because no retry can receive it. */
    boolean isOfRetiredCommand(Encoded reply) {
        return retired.test(reply);
    }

    /** Whether any command declares the type of a value as its reply or its rejection. */
    boolean isAnswer(Object value) {
        return answers.stream().anyMatch(type -> type.isInstance(value));
    }

    private static Object contentOf(Object state) {
        return state instanceof StateWrapper<?> wrapper ? contentOf(Objects.requireNonNull(wrapper.content())) : state;
    }

    private void compareRecordedInitial(Kind kind) {
        List<String> former = before.about(Topic.INITIAL).get(kind.name());
        if (former != null) {
            compareInitial(kind, () -> codec.decode(ReleaseFacts.valueIn(former)));
        } else if (stored == null || stored.relations().containsKey("/" + kind.name())) {
            report.skipped("The backup does not record the initial entity of the kind " + kind.name()
                    + ". Make sure that it is unchanged.");
        }
    }

    /** The former one is decoded as a stored entity would be, so a mere change of its form is no difference. */
    private void compareInitial(Kind kind, Supplier<@Nullable Object> decoder) {
        Object former = ReleaseFacts.attempt(decoder);
        if (former != null && Boolean.TRUE.equals(ReleaseFacts.attempt(() -> isSame(former, kind.initial())))) {
            return;
        }
        report.add(
                STEP,
                "The initial entity of the " + StoredRelations.label("/" + kind.name()) + " changes from "
                        + (former == null ? "one that this release cannot read" : Printable.of(former.toString(), 200))
                        + " to " + Printable.of(kind.initial().toString(), 200)
                        + ". An entity that has never differed from the initial one is not stored, so it would change"
                        + " too, even if a command has chosen that value. Keep the former initial entity, and let the"
                        + " command that registers a new entity set the new values. Deploy it as it is only if all"
                        + " such entities should change.");
    }

    private boolean isSame(Object former, Object initial) {
        return Arrays.equals(codec.hashState(former, () -> false), codec.hashState(codec.copy(initial), () -> false));
    }

    private void compareRetention() {
        List<String> former = before.about(Topic.RETENTION).get("");
        List<String> now = Objects.requireNonNull(after.about(Topic.RETENTION).get(""));
        if (former != null
                && (Long.parseLong(now.get(0)) < Long.parseLong(former.get(0))
                        || Long.parseLong(now.get(1)) < Long.parseLong(former.get(1))
                        || (Boolean.parseBoolean(former.get(2)) && !Boolean.parseBoolean(now.get(2))))) {
            report.addReversible(
                    STEP,
                    "Idempotency keys were " + retention(former) + ", and are now " + retention(now)
                            + ". The first node that leads with this release drops the others, and a retry with such a"
                            + " key is applied again. First make sure that no caller retries that late.");
        }
    }

    private static String retention(List<String> fields) {
        return String.format(
                Locale.ROOT,
                "kept for %s within %,d bytes%s",
                Duration.ofMillis(Long.parseLong(fields.get(0))),
                Long.parseLong(fields.get(1)),
                Boolean.parseBoolean(fields.get(2)) ? ", and never dropped early" : "");
    }

    private void compareAnnotations() {
        Map<String, List<String>> former = before.about(Topic.ANNOTATIONS);
        Map<String, List<String>> now = after.about(Topic.ANNOTATIONS);
        if (former.isEmpty() || stored == null) {
            return;
        }
        stored.shapes().keySet().stream()
                .filter(type ->
                        codec.typeShapes().containsKey(type) && !Objects.equals(former.get(type), now.get(type)))
                .forEach(type -> report.add(
                        STEP,
                        "The Jackson annotations of " + type
                                + " change, or the constants of an enum that they apply to."
                                + " They decide its stored form, and running members do not compare them. Add a"
                                + " migration, or test that each release reads what the other writes as"
                                + " the same value."));
    }

    private void compareMigrations() {
        if (stored == null || !(codec instanceof GroupCodec own)) {
            return;
        }
        ReleaseFacts later = ReleaseFacts.samplesIn(stored);
        Stream.of(before, later)
                .flatMap(facts -> own.migrationSamples().changesSince(facts).stream())
                .filter(change -> !change.isMistake())
                .forEach(change -> report.add(STEP, change.text()));
        Set<String> uncompared =
                own.migrationSamples().uncompared(before, stored.migrations().keySet());
        uncompared = own.migrationSamples().uncompared(later, uncompared);
        if (!uncompared.isEmpty()) {
            report.skipped("No samples could be compared for the migration of "
                    + Printable.of(String.join(", ", uncompared), 300)
                    + ". Make sure that this release reads the earlier versions as before.");
        }
    }

    /** Takes a stored value. An edited migration matters only if it runs for one. */
    void addValue(Encoded value, String key) {
        misread.forEach((problem, affects) -> {
            if (affects.test(value)) {
                report.count(BREAKING, problem, "Key " + Printable.quoted(key) + ".");
            }
        });
    }

    private void comparePartitions() {
        List<String> former = before.about(Topic.PARTITIONS).get("");
        if (former != null && !former.get(0).equals(kinds.partitions().toString())) {
            report.add(
                    STEP,
                    "The group changes from " + former.get(0) + " to " + kinds.partitions() + ". Keep the key"
                            + " functions, and first make sure that no fold, call, event or range leaves its"
                            + " partition under the new rule.");
        }
    }

    private void compareKeys() {
        Set<String> changed = new HashSet<>();
        for (Topic topic : List.of(Topic.KEY, Topic.CONSTANT_KEY, Topic.UNUSUAL_KEY)) {
            Map<String, List<String>> now = after.about(topic);
            before.about(topic).forEach((name, sample) -> {
                String type = name.split(" ", -1)[0];
                List<String> whole = ReleaseFacts.isAbridged(sample) ? now.get(name) : sample;
                if (whole != null
                        && !changed.contains(type)
                        && !hasSameKey(type, sample, whole, topic == Topic.UNUSUAL_KEY ? STEP : BREAKING)) {
                    changed.add(type);
                }
            });
        }
        if (before.about(Topic.KEY).isEmpty()) {
            report.skipped("The backup records no keys of sample commands, "
                    + (before.items().isEmpty()
                            ? "as in 0.5.0 and earlier"
                            : "because there are too many or none could be built")
                    + ". A changed key function therefore shows only in a pending timer, or with --replay.");
        } else {
            List<String> unsampled = new ArrayList<>(before.about(Topic.COMMAND).keySet());
            unsampled.removeAll(before.about(Topic.KEY).keySet());
            if (!unsampled.isEmpty()) {
                report.skipped("No sample could be built of " + Printable.of(String.join(", ", unsampled), 300)
                        + ". Make sure that the keys of these commands are unchanged.");
            }
        }
    }

    /** A sample that this release cannot read or build is of a type whose change has its own line. */
    private boolean hasSameKey(String type, List<String> recorded, List<String> sample, Verdict verdict) {
        Object command = ReleaseFacts.attempt(() -> codec.decode(ReleaseFacts.valueIn(sample)));
        String change = command == null ? null : changeOfOwner(command, sample.get(0), sample.get(1));
        if (ReleaseFacts.isAbridged(recorded)) {
            List<String> now = ReleaseFacts.abridged(sample);
            boolean moved = now.get(1).equals(recorded.get(1)) && !now.equals(recorded);
            change = moved ? "is now for " + entity(sample.get(0), sample.get(1)) : null;
        }
        if (command == null || change == null) {
            return true;
        }
        boolean certain = verdict == BREAKING && keyOf(command) != null;
        report.add(
                certain ? BREAKING : STEP,
                "The key of " + type + " changes, because a sample " + change + "." + KEEP_KEYS
                        + (certain ? "" : " You can deploy it as it is if no real command is affected."));
        return false;
    }

    /** Takes a timer that this release can read. Its command must still be for the entity that has scheduled it. */
    void addTimer(ManagedState.Timer timer) {
        TimerKey owner = TimerKey.of(timer.key());
        String change =
                owner == null ? null : changeOfOwner(codec.decode(timer.command()), owner.kind(), owner.entity());
        if (change != null) {
            report.count(
                    BREAKING,
                    "The commands of timers have other keys in this release." + KEEP_KEYS,
                    "The timer " + Printable.quoted(timer.key()) + " " + change + ".");
        }
    }

    private @Nullable String changeOfOwner(Object command, String kind, String key) {
        Kind now = kinds.ofCommand(command);
        String keyNow = keyOf(command);
        return now == null || (now.name().equals(kind) && key.equals(keyNow))
                ? null
                : "was for " + entity(kind, key) + ", and is now for "
                        + (keyNow == null ? "no valid key" : entity(now.name(), keyNow));
    }

    private @Nullable String keyOf(Object command) {
        return ReleaseFacts.attempt(() -> schema.keyOf(command));
    }

    private static String entity(String kind, String key) {
        return Printable.quoted(key) + " of the " + StoredRelations.label("/" + kind);
    }

    private void compareReplies() {
        Map<String, List<String>> commands = after.about(Topic.COMMAND);
        before.about(Topic.COMMAND).forEach((command, former) -> {
            List<String> now = commands.getOrDefault(command, former);
            if (!former.get(0).equals(now.get(0))) {
                report.add(
                        STEP,
                        "The reply of " + command + " changes from " + former.get(0) + " to " + now.get(0) + "."
                                + KEEP_REPLY);
            }
            if (!former.get(1).equals(now.get(1))) {
                report.add(
                        STEP,
                        "The rejection of " + command + " changes from " + rejection(former) + " to " + rejection(now)
                                + "." + KEEP_REPLY);
            }
        });
    }

    private static String rejection(List<String> command) {
        return command.get(1).isEmpty() ? "a plain reason" : command.get(1);
    }

    /** A command that the stored schema has cannot have had a reply of a type that it lacks. */
    private void inferReplies() {
        Map<String, String> known = stored == null ? Map.of() : stored.shapes();
        after.about(Topic.COMMAND).forEach((command, types) -> {
            if (known.containsKey(command)) {
                types.stream()
                        .flatMap(type -> Stream.of(type.split("[<>,\\[\\]]", -1)))
                        .filter(type -> codec.typeShapes().containsKey(type) && !known.containsKey(type))
                        .forEach(type -> report.add(
                                STEP,
                                "The reply or rejection of " + command + " changes to the new type " + type + "."
                                        + KEEP_REPLY));
            }
        });
    }

    /** A type that is itself new or removed has its own line, unless it is the JDK's. */
    private void compareUses(Topic topic, String use) {
        Map<String, List<String>> former = before.about(topic);
        Map<String, List<String>> now = after.about(topic);
        Map<String, String> shapes = Objects.requireNonNull(stored).shapes();
        Stream.concat(former.keySet().stream(), now.keySet().stream())
                .filter(type -> shapes.containsKey(type) == codec.typeShapes().containsKey(type))
                .forEach(type -> {
                    if (now.containsKey(type) && !former.containsKey(type)) {
                        report.endsRollbackOnceUsed(type + " as " + use);
                    } else if (former.containsKey(type) && !now.containsKey(type)) {
                        report.addReversible(
                                STEP, "The type " + type + " is no longer " + use + "." + TypeChanges.RETIRE);
                    }
                });
    }
}
