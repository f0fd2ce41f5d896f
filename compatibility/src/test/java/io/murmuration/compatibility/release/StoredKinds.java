package io.murmuration.compatibility.release;

import io.murmuration.actor.format.StoredVersions;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.OmittedCommand;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.machine.internal.SchemaChange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Names the kinds, versions and flags of what a journal stores. The names are in the recorded lists of samples. */
final class StoredKinds {
    private static final Map<String, Predicate<Members>> CONFIGURATIONS = Map.of(
            "joint", Members::joint,
            "with learners", members -> !members.learners().isEmpty(),
            "with requests", members -> !members.orders().isEmpty(),
            "deleted", Members::deleted,
            "with a machine version", members -> members.machineVersion() > 0,
            "with predecessors", members -> !members.predecessors().equals(Predecessors.NONE),
            "with superseded predecessors", members -> members.predecessors().superseded(),
            "with forks", members -> !members.predecessors().forks().isEmpty());

    private static final String WITH_RECEIVER = "completion with a receiver";
    private static final String ON_CLOCK = "resumption on the clock";
    private static final String OMITTED = "omitted command";
    private static final String LIFTED = "halt lifted";

    private final Consumer<String> found;

    StoredKinds(Consumer<String> found) {
        this.found = found;
    }

    /** All that this build reads, except for the versions of records, which {@link #versionsOf} gives. */
    static Set<String> all() {
        Set<String> all = new TreeSet<>(List.of(WITH_RECEIVER, ON_CLOCK, OMITTED, LIFTED));
        Stream.of(StoreRecord.class, Payload.class, Halt.class, ManagedState.Hold.class, Source.class)
                .flatMap(type -> Stream.of(type.getPermittedSubclasses()))
                .forEach(type -> all.add(type.getSimpleName()));
        Stream.<Enum<?>[]>of(
                        SystemCommand.Kind.values(),
                        SchemaChange.Step.values(),
                        Source.Origin.values(),
                        Payload.EffectCompleted.Note.values(),
                        Reply.Aborted.Cause.values())
                .flatMap(Stream::of)
                .forEach(constant -> all.add(nameOf(constant)));
        CONFIGURATIONS.keySet().forEach(flag -> all.add("configuration " + flag));
        IntStream.rangeClosed(0, Release.NEWEST.featureLevel()).forEach(level -> all.add("level " + level));
        IntStream.rangeClosed(1, 4).forEach(version -> all.add("keyed command " + version));
        StoredVersions.ofSnapshots().forEach(version -> all.add("snapshot " + version));
        return all;
    }

    static Stream<String> versionsOf(StoreRecord record) {
        return StoredVersions.ofRecord(record).mapToObj(version -> nameOf(record) + " " + version);
    }

    void addSnapshot(ByteBuffer beginning) {
        found.accept("snapshot " + beginning.duplicate().get());
        if (beginning.duplicate().get() == TableEnvelope.VERSION) {
            found.accept("snapshot " + TableEnvelope.fromHead(beginning).get());
        }
    }

    void add(Journals.Stored stored) {
        found.accept(nameOf(stored.record()));
        found.accept(nameOf(stored.record()) + " " + stored.version());
        switch (stored.record()) {
            case StoreRecord.PrefixDropped dropped -> add(dropped.base().members());
            case StoreRecord.SnapshotInstalled installed -> add(installed.base().members());
            case StoreRecord.HaltSet(Halt halt) -> found.accept(halt == null ? LIFTED : nameOf(halt));
            default -> stored.entries().forEach(entry -> add(entry.payload()));
        }
    }

    private void add(Payload payload) {
        found.accept(nameOf(payload));
        switch (payload) {
            case Payload.Proposed proposed -> add(proposed.command());
            case Payload.MembersSet set -> add(set.members());
            case Payload.Evaluated evaluated -> add(evaluated.original());
            case Payload.SchemaChanged(String change) ->
                found.accept(nameOf(SchemaChange.parse(change).step()));
            case Payload.Resume resume -> addIf(resume.isOnClock(), ON_CLOCK);
            case Payload.Held held -> {
                add(held.original());
                found.accept(nameOf(held.hold()));
            }
            case Payload.Aborted aborted -> {
                add(aborted.original());
                found.accept(nameOf(aborted.reply().cause()));
            }
            case Payload.EffectCompleted completed -> {
                found.accept(nameOf(completed.note()));
                addIf(completed.receiver() != null, WITH_RECEIVER);
            }
            case Payload.NoOp _,
                    Payload.OpenSession _,
                    Payload.Tick _,
                    Payload.RetentionSet _,
                    Payload.HoldReport _ -> {}
        }
    }

    private void add(Members members) {
        found.accept("level " + members.featureLevel());
        CONFIGURATIONS.forEach((flag, isSet) -> addIf(isSet.test(members), "configuration " + flag));
    }

    private void add(Encoded logged) {
        Source source = SourcedCommand.sourceOf(logged);
        if (source != null) {
            found.accept(nameOf(source));
        }
        if (source instanceof Source.Dependency dependency) {
            found.accept(nameOf(dependency.origin()));
        }
        Encoded asked = SourcedCommand.unwrap(logged);
        if (KeyedCommand.of(asked) != null) {
            found.accept("keyed command " + asked.bytes()[0]);
        }
        Encoded command = KeyedCommand.commandOf(asked);
        addIf(OmittedCommand.isOmitted(command), OMITTED);
        SystemCommand system = SystemCommand.of(command);
        if (system != null) {
            found.accept(nameOf(system.kind()));
        }
    }

    private void addIf(boolean condition, String kind) {
        if (condition) {
            found.accept(kind);
        }
    }

    private static String nameOf(Object value) {
        return value instanceof Enum<?> constant
                ? constant.getDeclaringClass().getSimpleName() + " " + constant.name()
                : value.getClass().getSimpleName();
    }
}
