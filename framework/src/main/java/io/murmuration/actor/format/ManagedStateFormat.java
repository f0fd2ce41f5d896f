package io.murmuration.actor.format;

import io.murmuration.core.model.ManagedState;
import java.util.ArrayList;
import java.util.List;

/** The binary format of a snapshot's {@link ManagedState}. */
final class ManagedStateFormat {
    private ManagedStateFormat() {}

    static void write(BinaryOutput out, ManagedState state) {
        out.number(state.version());
        out.list(state.timers(), (to, timer) -> {
            to.text(timer.key());
            to.number(timer.dueMillis());
            ModelFormat.write(to, timer.command());
        });
        out.list(state.effects(), (to, effect) -> {
            to.text(effect.key());
            to.uuid(effect.id());
            to.number(effect.index());
            to.number(effect.timeMillis());
            ModelFormat.write(to, effect.value());
        });
        write(out, state.retention());
        out.list(state.keys(), (to, key) -> {
            to.text(key.key());
            to.fixed(key.fingerprint());
            to.number(key.index());
            to.number(key.elapsedMillis());
            ClientFormats.write(to, key.reply());
        });
    }

    static ManagedState read(BinaryInput in) {
        return new ManagedState(
                Math.toIntExact(in.number()),
                timers(in),
                in.list(from -> new ManagedState.Effect(
                        from.text(), from.uuid(), from.number(), from.number(), ModelFormat.encoded(from))),
                retention(in),
                in.list(from -> new ManagedState.Key(
                        from.text(), from.fixed(), from.number(), from.number(), ClientFormats.reply(from))));
    }

    private static List<ManagedState.Timer> timers(BinaryInput in) {
        int count = in.elements();
        List<ManagedState.Timer> timers = new ArrayList<>();
        for (int sequence = 0; sequence < count; sequence++) {
            timers.add(new ManagedState.Timer(in.text(), in.number(), sequence, ModelFormat.encoded(in)));
        }
        return timers;
    }

    static void write(BinaryOutput out, ManagedState.Retention retention) {
        out.number(retention.millis());
        out.number(retention.bytes());
    }

    static ManagedState.Retention retention(BinaryInput in) {
        return new ManagedState.Retention(in.number(), in.number());
    }
}
