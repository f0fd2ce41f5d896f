package io.murmuration.core.apply;

import io.murmuration.codec.GroupDigests;
import io.murmuration.core.apply.Payments.Pay;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.hash.ValueDigests;
import io.murmuration.core.model.storage.NotedResults;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** A Machine whose log and noted results survive a restart with another release. */
final class JournaledMachine {
    final List<Entry> log = new ArrayList<>();
    final List<StoreRecord.ResultsNoted> ranges = new ArrayList<>();
    final List<StoreRecord.StateNoted> states = new ArrayList<>();
    Machine<?> machine;
    ResultTracker tracker;
    Image<?> snapshot;
    private final Members members;
    private Codecs codecs;
    private Codec codec;
    private long session;

    interface Codecs {
        Codec of(StateMachine<?> release);
    }

    /** For a codec without digests. It compares only the decisions and the state. */
    private record StateOnly(long shape, String label) implements ValueDigests, ValueDigests.Form {
        @Override
        public Form ofReply(Object command) {
            return null;
        }

        @Override
        public Form ofAction(Object value) {
            return null;
        }

        @Override
        public Form ofState() {
            return this;
        }

        @Override
        public Form withShape(long stored) {
            return this;
        }

        @Override
        public long hash(Form form, Object value) {
            return Objects.hashCode(value);
        }

        @Override
        public OptionalLong hashState(Form form, Object state, BooleanSupplier cancelled) {
            return OptionalLong.of(state.hashCode());
        }
    }

    /** Entry 2, entries 3 and 4, and entry 5 are ranges. */
    static JournaledMachine history(Codecs codecs, StateMachine<?> release) {
        return new JournaledMachine(codecs, release)
                .ask(new Pay(10))
                .ask(new Pay(15), new Pay(30))
                .ask(new Pay(5));
    }

    JournaledMachine(Codecs codecs, StateMachine<?> release) {
        // Only entries from before logged results make a replica fold entities.
        this(codecs, release, release.options().entities() ? FeatureLevel.CHECKED_REPLAY : FeatureLevel.LATEST);
    }

    JournaledMachine(Codecs codecs, StateMachine<?> release, int featureLevel) {
        members = Till.MEMBERS.withFeatureLevel(featureLevel);
        restart(codecs, release);
        apply(Till.open(Till.GATEWAY_ID, "n1"));
        session = machine.sessions().table().open().get(0).session();
    }

    JournaledMachine restart(Codecs others, StateMachine<?> release) {
        codecs = others;
        return restart(release);
    }

    <S> JournaledMachine restart(StateMachine<S> release, String... overrides) {
        codec = codecs.of(release);
        Blueprint<S> blueprint = new Blueprint<>(
                "bank",
                Till.SELF,
                release,
                codec,
                MachineSettings.DEFAULT.withWatchBytes(1 << 20).withHashEvery(2));
        machine = snapshot == null ? new Machine<>(blueprint, members) : Machine.restored(blueprint, snapshot);
        machine.serveReadsFrom(log.size());
        tracker = ResultTracker.attach(
                machine,
                Objects.requireNonNullElse(GroupDigests.of(codec), new StateOnly(1, "the state")),
                new NotedResults(ranges, states),
                ReplayOverride.parse(List.of(overrides)));
        return this;
    }

    /** Applies the commands as one range. */
    JournaledMachine ask(Command<?>... commands) {
        Payload[] payloads = new Payload[commands.length];
        Arrays.setAll(payloads, at -> new Payload.Proposed(session, log.size() + at, 1, codec.encode(commands[at])));
        apply(payloads);
        return this;
    }

    void apply(Payload... payloads) {
        for (Payload payload : payloads) {
            log.add(Till.entry(log.size() + 1, payload));
        }
        replayTo(log.size());
    }

    JournaledMachine noteState() {
        states.add(tracker.described(tracker.hashState(machine.applied().index(), machine.state(), () -> false)));
        return this;
    }

    /** Makes the digests those of a journal that a group at level 6 has written. */
    JournaledMachine withoutParts() {
        ranges.replaceAll(range ->
                new StoreRecord.ResultsNoted(range.first(), range.last(), range.decisions(), range.values(), Map.of()));
        states.replaceAll(state -> new StoreRecord.StateNoted(state.index(), state.shape(), state.hash()));
        return this;
    }

    List<Effect> replayTo(int index) {
        List<Effect> effects =
                machine.committed(log.subList((int) machine.applied().index(), index), true);
        ResultTracker.Range range = tracker.take();
        if (range != null) {
            ranges.add(range.results());
        }
        return effects;
    }

    /** Replays the rest of the log, and returns why the Machine stops, or an empty text. */
    String alarm() {
        return Till.only(Effect.Stop.class, replayTo(log.size())).stream()
                .map(stop -> stop.cause().getMessage())
                .collect(Collectors.joining());
    }
}
