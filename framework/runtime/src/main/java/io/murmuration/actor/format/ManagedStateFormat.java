package io.murmuration.actor.format;

import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.ManagedState.Effect;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.machine.Keys;
import java.util.ArrayList;
import java.util.List;

/** The binary format of a snapshot's {@link ManagedState}. */
final class ManagedStateFormat {
    private static final int PARKED = 1;
    private static final int SET_ASIDE = 2;
    private static final int ON_CLOCK = 3;

    private ManagedStateFormat() {}

    static void write(BinaryOutput out, ManagedState state) {
        out.number(state.version());
        out.list(state.timers(), (to, timer) -> {
            writeKey(to, timer.key());
            to.number(timer.dueMillis());
            ModelFormat.write(to, timer.command());
            to.optional(timer.hold(), ManagedStateFormat::write);
        });
        out.list(state.effects(), (to, effect) -> {
            writeKey(to, effect.key());
            to.uuid(effect.id());
            to.number(effect.index());
            to.number(effect.timeMillis());
            ModelFormat.write(to, effect.value());
            to.signed(effect.elapsedMillis());
        });
        write(out, state.retention());
        out.list(state.keys(), (to, key) -> {
            to.text(key.key());
            to.fixed(key.fingerprint());
            to.number(key.index());
            to.number(key.elapsedMillis());
            ClientFormats.write(to, key.reply());
            to.fixed(key.contents());
        });
        RowCounters rows = state.rows();
        if (rows != null) {
            writeCounters(out, rows);
        }
    }

    private static void writeCounters(BinaryOutput out, RowCounters rows) {
        out.number(rows.timers().sequence());
        out.list(rows.timers().lists(), (to, list) -> {
            to.number(list.id());
            to.number(list.count());
        });
        out.number(rows.effects().sequence());
        out.number(rows.effects().count());
        out.number(rows.effects().bytes());
        RowCounters.OfKeys keys = rows.keys();
        out.number(keys.first());
        out.number(keys.end());
        out.number(keys.retainedFrom());
        out.number(keys.retainedSinceMillis());
        out.number(keys.count());
        out.number(keys.repliesFrom());
        out.number(keys.replyBytes());
        RowCounters.OfPartitions partitions = keys.partitions();
        if (partitions.active()) {
            out.octet(partitions.separator());
            out.flag(partitions.refuses());
            out.number(partitions.listedUntil());
            out.number(partitions.gapBytes());
        }
    }

    private static RowCounters counters(BinaryInput in) {
        return new RowCounters(
                new RowCounters.OfTimers(
                        in.number(), in.list(from -> new RowCounters.TimerList(from.number(), count(from)))),
                new RowCounters.OfEffects(in.number(), count(in), in.number()),
                new RowCounters.OfKeys(
                        in.number(),
                        in.number(),
                        in.number(),
                        in.number(),
                        count(in),
                        in.number(),
                        in.number(),
                        partitions(in)));
    }

    /** They end the snapshot's body, if the machine has partitions. */
    private static RowCounters.OfPartitions partitions(BinaryInput in) {
        return in.remaining() == 0
                ? RowCounters.OfPartitions.NONE
                : new RowCounters.OfPartitions(true, (char) in.octet(), in.flag(), in.number(), in.number());
    }

    private static int count(BinaryInput in) {
        return Math.toIntExact(in.number());
    }

    /** {@code extended} is false for version 6 of a snapshot. */
    static ManagedState read(BinaryInput in, boolean extended, boolean rows) {
        return new ManagedState(
                Math.toIntExact(in.number()),
                timers(in, extended),
                in.list(from -> new Effect(
                        key(from, extended),
                        from.uuid(),
                        from.number(),
                        from.number(),
                        ModelFormat.encoded(from),
                        extended ? from.signed() : Effect.UNKNOWN)),
                retention(in),
                in.list(from -> new ManagedState.Key(
                        from.text(),
                        from.fixed(),
                        from.number(),
                        from.number(),
                        ClientFormats.reply(from),
                        extended ? from.fixed() : 0)),
                rows ? counters(in) : null);
    }

    private static List<ManagedState.Timer> timers(BinaryInput in, boolean extended) {
        int count = in.elements();
        List<ManagedState.Timer> timers = new ArrayList<>();
        for (int sequence = 0; sequence < count; sequence++) {
            timers.add(new ManagedState.Timer(
                    key(in, extended),
                    in.number(),
                    sequence,
                    ModelFormat.encoded(in),
                    extended ? in.optional(ManagedStateFormat::hold) : null));
        }
        return timers;
    }

    /** UTF-8 would replace an unpaired surrogate, so an invalid key follows an empty text as its UTF-16 units. */
    private static void writeKey(BinaryOutput out, String key) {
        if (Keys.isValid(key)) {
            out.text(key);
        } else {
            out.text("");
            out.number(key.length());
            key.chars().forEach(out::number);
        }
    }

    private static String key(BinaryInput in, boolean extended) {
        String key = in.text();
        if (!extended || !key.isEmpty()) {
            return key;
        }
        StringBuilder units = new StringBuilder();
        for (int left = in.elements(); left > 0; left--) {
            long unit = in.number();
            if (unit < 0 || unit > Character.MAX_VALUE) {
                throw new MalformedException("A key has the character " + unit + ", which UTF-16 does not.");
            }
            units.append((char) unit);
        }
        return units.toString();
    }

    static void write(BinaryOutput out, ManagedState.Hold hold) {
        if (hold instanceof ManagedState.Parked parked) {
            out.octet(PARKED);
            out.repeated(parked.queue());
        } else if (hold instanceof ManagedState.SetAside aside) {
            out.octet(SET_ASIDE);
            out.repeated(aside.why());
        } else {
            out.octet(ON_CLOCK);
        }
    }

    static ManagedState.Hold hold(BinaryInput in) {
        int kind = in.octet();
        return switch (kind) {
            case PARKED -> new ManagedState.Parked(in.repeated());
            case SET_ASIDE -> new ManagedState.SetAside(in.repeated());
            case ON_CLOCK -> new ManagedState.OnClock();
            default -> throw new MalformedException("The reason " + kind + " for holding a timer is unknown.");
        };
    }

    static void write(BinaryOutput out, ManagedState.Retention retention) {
        out.number(retention.millis());
        out.number(retention.bytes());
    }

    static ManagedState.Retention retention(BinaryInput in) {
        return new ManagedState.Retention(in.number(), in.number());
    }
}
