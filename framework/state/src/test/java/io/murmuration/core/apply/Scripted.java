package io.murmuration.core.apply;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.spi.Relayed;
import java.io.Serializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A Machine whose commands perform the actions that a test has registered for their name. */
final class Scripted {
    static final UUID GROUP = new UUID(5, 6);
    static final long START = 1_000_000;

    /** Appends its name to the state, and replies with the new length. Throws if its name is in {@link #throwing}. */
    record Step(String name) implements StepOrSent, Command<Integer>, Serializable {}

    /** A test that covers it adds its fold. */
    record Sent(String command, String receiver) implements StepOrSent, Relayed<String>, Command<Void>, Serializable {}

    sealed interface StepOrSent {}

    record Mail(String text) implements Serializable {}

    final Map<String, List<Action>> script = new HashMap<>();
    final Set<String> throwing = new HashSet<>();
    final Set<String> unreadable = new HashSet<>();
    final List<Entry> log = new ArrayList<>();
    final Blueprint<List<String>> blueprint;
    Machine<List<String>> machine;
    long millis = START;
    long term = 1;
    private final long session;
    private long sequence;

    /** Cannot read the steps in {@link #unreadable}. */
    private final class Release implements Codec {
        @Override
        public Encoded encode(Object value) {
            return Till.CODEC.encode(value);
        }

        @Override
        public Object decode(Encoded encoded) {
            Object value = Till.CODEC.decode(encoded);
            if (value instanceof Step step && unreadable.contains(step.name())) {
                throw new CodecException("This release has no step " + step.name() + ".", null);
            }
            return value;
        }
    }

    Scripted() {
        this(builder -> builder);
    }

    Scripted(UnaryOperator<StateMachine.Builder<List<String>>> options) {
        this(Step.class, options);
    }

    Scripted(Class<?> commands, UnaryOperator<StateMachine.Builder<List<String>>> options) {
        this(commands, options, FeatureLevel.LATEST);
    }

    private Scripted(Class<?> commands, UnaryOperator<StateMachine.Builder<List<String>>> options, int level) {
        StateMachine<List<String>> folds = options.apply(StateMachine.startingFrom(List.<String>of()))
                .emitting(Mail.class)
                .on(Step.class, (state, step, meta) -> {
                    if (throwing.contains(step.name())) {
                        throw new IllegalStateException("planted");
                    }
                    List<String> next = Stream.concat(state.stream(), Stream.of(step.name()))
                            .toList();
                    return Applied.of(next, next.size()).withActions(script.getOrDefault(step.name(), List.of()));
                })
                .covering(commands);
        blueprint = new Blueprint<>(
                        "g", Till.SELF, folds, new Release(), MachineSettings.DEFAULT.withWatchBytes(1 << 20))
                .withId(GROUP);
        machine = new Machine<>(blueprint, Till.MEMBERS.withFeatureLevel(level));
        apply(Till.open(Till.GATEWAY_ID, "n1"));
        session = machine.sessions().contents().getFirst().session();
    }

    /** A replica for the entries that a leader at an earlier level has written. */
    static Scripted replaying(int level) {
        return new Scripted(Step.class, builder -> builder, level);
    }

    static Action timer(String key, long delayMillis, String name) {
        return new Action.Schedule(key, Duration.ofMillis(delayMillis), new Step(name));
    }

    static Action mail(String key, String text) {
        return new Action.Emit(key, new Mail(text));
    }

    Payload.Proposed proposed(String name, Action... actions) {
        if (actions.length > 0) {
            script.put(name, List.of(actions));
        }
        return proposed(Till.encoded(new Step(name)));
    }

    Payload.Proposed proposed(Encoded command) {
        sequence++;
        return new Payload.Proposed(session, sequence, sequence, command);
    }

    Payload.Proposed keyed(String key, String name, Action... actions) {
        Payload.Proposed plain = proposed(name, actions);
        Encoded keyed = new KeyedCommand(key, Till.CODEC.fingerprint(new Step(name), plain.command()), plain.command())
                .wrapped();
        return new Payload.Proposed(session, plain.sequence(), plain.lowest(), keyed);
    }

    /** The entries that would follow the log. */
    List<Entry> next(Payload... payloads) {
        List<Entry> entries = new ArrayList<>();
        for (Payload payload : payloads) {
            entries.add(new Entry(new EntryId(log.size() + entries.size() + 1, term), millis, payload));
        }
        return entries;
    }

    List<Effect> apply(Payload... payloads) {
        List<Entry> entries = next(payloads);
        log.addAll(entries);
        return Till.drained(machine, machine.committed(entries, true));
    }

    Reply reply(Payload payload) {
        return Till.outcomes(apply(payload)).get(0).reply();
    }

    void tickAfter(long delayMillis) {
        millis += delayMillis;
        apply(new Payload.Tick());
    }

    Image<List<String>> image() {
        return machine.appliedState().image();
    }

    /** Continues from a snapshot. */
    void restart() {
        machine = Machine.restored(blueprint, Image.of(image().encoded(GROUP, Till.CODEC, 1 << 20), Till.CODEC));
    }

    ManagedState.Effect effect(int position) {
        return machine.managed().effects().get(position);
    }

    Payload.EffectCompleted completion(int position, String result) {
        ManagedState.Effect effect = effect(position);
        return new Payload.EffectCompleted(
                ManagedState.nameOf(effect.key()), effect.id(), Till.encoded(new Step(result)));
    }
}
