package io.murmuration.actor.format;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Payload.EffectCompleted.Note;
import io.murmuration.core.model.request.Source;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The binary format of log entries, the same on the wire and on disk. A command stays as its client encoded it. In a
 * batch of commands from one Gateway, only the first stores its index, term, time and session fields; the others derive
 * theirs from it, and have a result if it has one.
 */
final class EntryFormat {
    /** Written in place of the index, which is never 0: the entry is the next command of the same batch. */
    private static final long FOLLOWS = 0;

    private static final int NO_OP = 1;
    private static final int OPEN_SESSION = 2;
    private static final int PROPOSED = 3;
    private static final int MEMBERS_SET = 4;
    private static final int MEMBERS_SET_WITH_LEVEL = 5;
    private static final int TICK = 6;
    private static final int EFFECT_COMPLETED = 7;
    private static final int RETENTION_SET = 8;
    private static final int ABORTED = 9;
    private static final int RESUME = 10;
    private static final int HELD = 11;
    private static final int SCHEMA_CHANGED = 12;
    private static final int EVALUATED = 13;
    private static final int COMPLETED_WITH_RECEIVER = 14;
    private static final int HOLD_REPORT = 15;
    private static final int GIVEN_UP = 16;
    private static final int ECHOED = 17;

    private EntryFormat() {}

    static void write(BinaryOutput out, List<Entry> entries) {
        out.number(entries.size());
        Entry before = null;
        for (Entry entry : entries) {
            if (before != null
                    && entry.payload().unevaluated() instanceof Payload.Proposed proposed
                    && follows(before, entry)) {
                out.number(FOLLOWS);
                ModelFormat.write(out, proposed.command());
                if (entry.payload() instanceof Payload.Evaluated evaluated) {
                    out.bytes(evaluated.result());
                }
            } else {
                write(out, entry);
            }
            before = entry;
        }
    }

    static List<Entry> entries(BinaryInput in) {
        int size = in.elements();
        List<Entry> entries = new ArrayList<>(size);
        Entry entry = null;
        for (int i = 0; i < size; i++) {
            long index = in.number();
            entry = index == FOLLOWS
                    ? following(entry, in)
                    : new Entry(new EntryId(index, in.number()), in.signed(), payload(in));
            entries.add(entry);
        }
        return entries;
    }

    private static boolean follows(Entry before, Entry entry) {
        return before.payload().unevaluated() instanceof Payload.Proposed last
                && entry.payload().unevaluated() instanceof Payload.Proposed next
                && before.payload().getClass() == entry.payload().getClass()
                && entry.index() == before.index() + 1
                && entry.term() == before.term()
                && entry.timeMillis() == before.timeMillis()
                && next.session() == last.session()
                && next.sequence() == last.sequence() + 1
                && next.lowest() == last.lowest();
    }

    private static Entry following(@Nullable Entry before, BinaryInput in) {
        if (before == null || !(before.payload().unevaluated() instanceof Payload.Proposed last)) {
            throw new MalformedException("An entry claims to follow a command, but no command precedes it.");
        }
        Payload next =
                new Payload.Proposed(last.session(), last.sequence() + 1, last.lowest(), ModelFormat.encoded(in));
        return new Entry(
                new EntryId(before.index() + 1, before.term()),
                before.timeMillis(),
                before.payload() instanceof Payload.Evaluated ? new Payload.Evaluated(next, in.bytes()) : next);
    }

    private static void write(BinaryOutput out, Entry entry) {
        if (entry.index() == FOLLOWS) {
            throw new IllegalArgumentException("The log begins at index 1, so there is no entry " + entry.id() + ".");
        }
        ModelFormat.write(out, entry.id());
        out.signed(entry.timeMillis());
        write(out, entry.payload());
    }

    private static void write(BinaryOutput out, Payload payload) {
        switch (payload) {
            case Payload.Proposed proposed -> {
                out.octet(PROPOSED);
                out.number(proposed.session());
                out.number(proposed.sequence());
                out.number(proposed.lowest());
                ModelFormat.write(out, proposed.command());
            }
            case Payload.Evaluated evaluated -> {
                out.octet(EVALUATED);
                write(out, evaluated.original());
                out.bytes(evaluated.result());
            }
            case Payload.NoOp _ -> out.octet(NO_OP);
            case Payload.OpenSession open -> {
                out.octet(OPEN_SESSION);
                out.uuid(open.gatewayId());
                out.text(open.node());
            }
            case Payload.MembersSet set -> {
                out.octet(ModelFormat.hasFeatureLevel(set.members()) ? MEMBERS_SET_WITH_LEVEL : MEMBERS_SET);
                ModelFormat.writeWithLevel(out, set.members());
            }
            case Payload.Tick _ -> out.octet(TICK);
            case Payload.Resume resume -> {
                out.octet(RESUME);
                out.text(resume.queue());
            }
            case Payload.Held held -> {
                out.octet(HELD);
                write(out, held.original());
                ManagedStateFormat.write(out, held.hold());
            }
            case Payload.EffectCompleted completed -> {
                out.octet(kindOf(completed));
                out.text(completed.key());
                out.uuid(completed.id());
                out.optional(completed.result(), ModelFormat::write);
                if (completed.receiver() != null) {
                    out.uuid(completed.receiver().group());
                    out.number(completed.receiver().index());
                }
            }
            case Payload.SchemaChanged changed -> {
                out.octet(SCHEMA_CHANGED);
                out.text(changed.change());
            }
            case Payload.RetentionSet set -> {
                out.octet(RETENTION_SET);
                ManagedStateFormat.write(out, set.retention());
            }
            case Payload.HoldReport report -> {
                out.octet(HOLD_REPORT);
                out.number(report.request());
                out.text(report.leader());
                out.octet(report.setting());
                out.list(report.running(), BinaryOutput::uuid);
            }
            case Payload.Aborted aborted -> {
                out.octet(ABORTED);
                write(out, aborted.original());
                ClientFormats.writeAborted(out, aborted.reply());
            }
        }
    }

    private static int kindOf(Payload.EffectCompleted completed) {
        return switch (completed.note()) {
            case NONE -> completed.receiver() == null ? EFFECT_COMPLETED : COMPLETED_WITH_RECEIVER;
            case GIVEN_UP -> GIVEN_UP;
            case ECHOED -> ECHOED;
        };
    }

    private static Payload payload(BinaryInput in) {
        int kind = in.octet();
        return switch (kind) {
            case ABORTED -> new Payload.Aborted(payload(in, in.octet()), ClientFormats.aborted(in));
            case EVALUATED -> new Payload.Evaluated(payload(in, in.octet()), in.bytes());
            case HELD -> new Payload.Held(payload(in, in.octet()), ManagedStateFormat.hold(in));
            default -> payload(in, kind);
        };
    }

    private static Payload payload(BinaryInput in, int kind) {
        return switch (kind) {
            case NO_OP -> new Payload.NoOp();
            case OPEN_SESSION -> new Payload.OpenSession(in.uuid(), in.text());
            case PROPOSED -> new Payload.Proposed(in.number(), in.number(), in.number(), ModelFormat.encoded(in));
            case MEMBERS_SET, MEMBERS_SET_WITH_LEVEL ->
                new Payload.MembersSet(ModelFormat.membersWithLevel(in, kind == MEMBERS_SET_WITH_LEVEL));
            case TICK -> new Payload.Tick();
            case RESUME -> new Payload.Resume(in.text());
            case EFFECT_COMPLETED, COMPLETED_WITH_RECEIVER, GIVEN_UP, ECHOED ->
                new Payload.EffectCompleted(
                        in.text(),
                        in.uuid(),
                        in.optional(ModelFormat::encoded),
                        kind == COMPLETED_WITH_RECEIVER ? new Source.Dependency(in.uuid(), in.number()) : null,
                        kind == GIVEN_UP ? Note.GIVEN_UP : kind == ECHOED ? Note.ECHOED : Note.NONE);
            case SCHEMA_CHANGED -> new Payload.SchemaChanged(in.text());
            case RETENTION_SET -> new Payload.RetentionSet(ManagedStateFormat.retention(in));
            case HOLD_REPORT -> new Payload.HoldReport(in.number(), in.text(), in.octet(), in.list(BinaryInput::uuid));
            default -> throw new MalformedException("Payload kind " + kind + " is unknown.");
        };
    }
}
