package io.murmuration.actor.format;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Payload.EffectCompleted;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.machine.Keys;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Writes entries and snapshots in the oldest version that can hold them, as the releases up to 0.6.0 do. The checksums
 * in the recorded transcripts are those of these forms, so they do not depend on the versions that this build writes.
 */
public final class RecordedForms {
    private static final RecordSerializer RECORDS = new RecordSerializer();
    private static final Pattern CONTAINER_TAG = Pattern.compile("\\xD9[\\xE8\\xE9].", Pattern.DOTALL);

    private RecordedForms() {}

    /** All versions of a journal record have the same layout. */
    public static byte[] of(Entry entry) {
        byte[] bytes = RECORDS.toBinary(new StoreRecord.EntriesAppended(List.of(entry)));
        bytes[0] = (byte) versionOf(entry.payload());
        return bytes;
    }

    private static int versionOf(Payload payload) {
        return switch (payload) {
            case Payload.Proposed _, Payload.NoOp _, Payload.OpenSession _ -> 3;
            case Payload.MembersSet(var members) -> members.featureLevel() == FeatureLevel.BASE ? 3 : 4;
            case Payload.Tick _, Payload.RetentionSet _ -> 5;
            case Payload.Resume _ -> 6;
            case Payload.SchemaChanged _ -> 7;
            case Payload.HoldReport _ -> 8;
            case EffectCompleted completed when completed.note() != EffectCompleted.Note.NONE -> 8;
            case EffectCompleted completed -> completed.receiver() == null ? 5 : 7;
            case Payload.Aborted aborted -> Math.max(5, versionOf(aborted.original()));
            case Payload.Held held ->
                Math.max(held.original() instanceof EffectCompleted ? 7 : 6, versionOf(held.original()));
            case Payload.Evaluated logged -> Math.max(7, versionOf(logged.original()));
        };
    }

    public static Blocks of(Snapshot snapshot) {
        ManagedState managed = snapshot.managed();
        if (managed.rows() != null || needsVersion7(managed)) {
            return SnapshotFormat.toBlocks(snapshot, Long.MAX_VALUE);
        }
        boolean hasLevel = snapshot.members().featureLevel() != FeatureLevel.BASE;
        boolean isManaged = !managed.equals(ManagedState.EMPTY) || hasReplyOfVersion6(snapshot);
        Blocks.Builder blocks = new Blocks.Builder(Long.MAX_VALUE);
        BinaryOutput out = BinaryOutput.into(blocks);
        if (managed.held() != 0) {
            out.octet(SnapshotFormat.WITH_HOLD);
            out.octet(managed.held());
        }
        out.octet(isManaged ? 6 : hasLevel ? 4 : 3);
        out.uuid(snapshot.group());
        ModelFormat.write(out, snapshot.last());
        if (isManaged) {
            out.flag(hasLevel);
        }
        ModelFormat.writeWithLevel(out, snapshot.members());
        out.signed(snapshot.timeMillis());
        out.signed(snapshot.elapsedMillis());
        out.signed(snapshot.clockMillis());
        out.fixed(snapshot.shape());
        out.fixed(snapshot.chain());
        writeSessions(out, snapshot);
        EncodedState state = snapshot.state();
        ModelFormat.write(
                out,
                hasLevel
                        ? state
                        : new EncodedState(
                                state.serializer(),
                                state.manifest(),
                                Blocks.of(untagged(state.bytes().joined()))));
        if (isManaged) {
            writeVersion6(out, managed);
        }
        return blocks.build();
    }

    private static boolean needsVersion7(ManagedState state) {
        return state.timers().stream().anyMatch(timer -> timer.hold() != null || !Keys.isValid(timer.key()))
                || state.effects().stream()
                        .anyMatch(effect ->
                                effect.elapsedMillis() != ManagedState.Effect.UNKNOWN || !Keys.isValid(effect.key()))
                || state.keys().stream().anyMatch(key -> key.contents() != 0);
    }

    private static boolean hasReplyOfVersion6(Snapshot snapshot) {
        return snapshot.sessions().stream()
                .flatMap(session -> session.outcomes().stream())
                .map(Outcome::reply)
                .anyMatch(reply -> reply instanceof Reply.Aborted
                        || (reply instanceof Reply.Declined declined && declined.value() != null));
    }

    private static void writeSessions(BinaryOutput out, Snapshot snapshot) {
        boolean untagged = snapshot.members().featureLevel() < FeatureLevel.TAGGED_ENCODING;
        out.list(snapshot.sessions(), (to, session) -> {
            to.number(session.session());
            to.uuid(session.life());
            to.repeated(session.node());
            to.number(session.lowest());
            to.signed(session.usedMillis());
            to.list(
                    session.outcomes(),
                    (each, outcome) -> ClientFormats.write(each, untagged ? untagged(outcome) : outcome));
        });
        out.list(snapshot.gone(), (to, gone) -> {
            to.number(gone.session());
            to.uuid(gone.life());
            to.repeated(gone.node());
        });
    }

    private static Outcome untagged(Outcome outcome) {
        if (!(outcome.reply() instanceof Reply.Replied(Encoded value))) {
            return outcome;
        }
        Encoded plain = new Encoded(value.serializer(), value.manifest(), untagged(value.bytes()));
        return new Outcome(outcome.sequence(), outcome.index(), new Reply.Replied(plain));
    }

    /** Level 0 has no CBOR tags. No recorded value has their bytes elsewhere, so it need not be parsed. */
    private static byte[] untagged(byte[] cbor) {
        return CONTAINER_TAG
                .matcher(new String(cbor, ISO_8859_1))
                .replaceAll("")
                .getBytes(ISO_8859_1);
    }

    private static void writeVersion6(BinaryOutput out, ManagedState state) {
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
        ManagedStateFormat.write(out, state.retention());
        out.list(state.keys(), (to, key) -> {
            to.text(key.key());
            to.fixed(key.fingerprint());
            to.number(key.index());
            to.number(key.elapsedMillis());
            ClientFormats.write(to, key.reply());
        });
    }
}
