package io.murmuration.actor.format;

import io.murmuration.core.apply.StoredHold;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.Snapshot;
import io.murmuration.core.model.storage.SuccessorSnapshot;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.machine.internal.HeldWork;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The binary format of a {@link Snapshot}, on disk and on the wire: its version, then its fields. Any change to the
 * output requires a new version; the golden file enforces this.
 */
public final class SnapshotFormat {
    /** Only read. Like version 3, which has no {@link ManagedState}, but the members have a feature level. */
    private static final int WITH_LEVEL = 4;

    /** A {@link SuccessorSnapshot}: its restore point, its entries, and the predecessor's snapshot of any version. */
    static final int SUCCESSOR = 5;

    /** Only read. {@link ManagedState} follows the state, and a flag tells whether the members have a feature level. */
    private static final int WITH_MANAGED_STATE = 6;

    /** Like version 6, with the holds of timers, the ages of effects, and keys of any text. */
    static final int WITH_PENDING_WORK = 7;

    /** Like version 7, and followed by the counters of rows. It is the head of a snapshot of version 8. */
    static final int WITH_ROWS = 9;

    /** Written while work is held: its kinds as bits, and then a snapshot of version 6, 7 or 9. */
    static final int WITH_HOLD = 10;

    /** Only read. Like version 3, but without the leader's clock, which is taken to equal the snapshot's time. */
    private static final int WITHOUT_CLOCK = 2;

    private SnapshotFormat() {}

    /**
     * Writes a snapshot.
     *
     * @param bytesMax the size limit in bytes
     * @throws Blocks.TooLargeException if it exceeds the limit
     */
    public static Blocks toBlocks(Snapshot snapshot, long bytesMax) {
        Blocks.Builder blocks = new Blocks.Builder(bytesMax);
        write(BinaryOutput.into(blocks), snapshot);
        return blocks.build();
    }

    /**
     * Reads a snapshot.
     *
     * @throws MalformedException if the bytes are invalid
     */
    public static Snapshot fromBlocks(Blocks blocks) {
        return wellFormed(SnapshotFormat::read, new BinaryInput(blocks));
    }

    /** Returns the bytes of a {@link SuccessorSnapshot} that precede its predecessor's snapshot of the given size. */
    public static Blocks successorPrefix(RestorePoint start, List<Entry> entries, long previousBytes) {
        Blocks.Builder blocks = new Blocks.Builder(Long.MAX_VALUE);
        BinaryOutput out = BinaryOutput.into(blocks);
        out.octet(SUCCESSOR);
        ModelFormat.write(out, start);
        EntryFormat.write(out, entries);
        out.number(previousBytes);
        return blocks.build();
    }

    /** Reads a {@link SuccessorSnapshot}; null if the bytes are an ordinary snapshot. */
    public static @Nullable SuccessorSnapshot successor(Blocks blocks) {
        BinaryInput in = new BinaryInput(blocks);
        if (version(in) != SUCCESSOR) {
            return null;
        }
        SuccessorSnapshot snapshot = wellFormed(
                rest -> new SuccessorSnapshot(ModelFormat.restorePoint(rest), EntryFormat.entries(rest), rest.blocks()),
                in);
        in.end();
        return snapshot;
    }

    /** The model's constructors reject impossible values with exceptions of their own. */
    private static <T> T wellFormed(Format.Reader<T> reader, BinaryInput in) {
        try {
            return reader.read(in);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new MalformedException("The snapshot contains an invalid value: " + e.getMessage());
        }
    }

    private static Snapshot read(BinaryInput in) {
        int held = held(version(in), in);
        int version = in.version();
        if (version == SUCCESSOR) {
            throw new MalformedException("The snapshot is the start of a restored or recovered group.");
        }
        Head head = headAfterVersion(in);
        long time = in.signed();
        Snapshot snapshot = new Snapshot(
                head.group(),
                head.last(),
                head.members(),
                time,
                in.signed(),
                version == WITHOUT_CLOCK ? time : in.signed(),
                in.fixed(),
                in.fixed(),
                in.list(SnapshotFormat::session),
                in.list(SnapshotFormat::gone),
                ModelFormat.encodedState(in),
                version >= WITH_MANAGED_STATE
                        ? ManagedStateFormat.read(in, version >= WITH_PENDING_WORK, version == WITH_ROWS)
                                .holding(held)
                        : ManagedState.EMPTY);
        in.end();
        return snapshot;
    }

    /** Reads any hold, and the version of what follows it. */
    private static int held(int version, BinaryInput in) {
        if (version != WITH_HOLD) {
            return 0;
        }
        int held = in.octet();
        int inner = version(in);
        if (inner < WITH_MANAGED_STATE
                || inner == WITH_HOLD
                || (held & ~(HeldWork.bits(HeldWork.ALL) | StoredHold.RELEASES_LATE_TIMERS)) != 0) {
            throw new MalformedException("The snapshot has the hold " + held + " before version " + inner + ".");
        }
        return held;
    }

    /** The group, last entry and configuration with which a stored snapshot begins. */
    public record Head(UUID group, EntryId last, Members members) {}

    /** Reads only the header. That of a {@link SuccessorSnapshot} has no members and only half of the group's id. */
    public static Head head(BinaryInput in) {
        if (version(in) == SUCCESSOR) {
            RestorePoint start = wellFormed(ModelFormat::restorePoint, in);
            return new Head(start.groupId(new UUID(0, 0)), start.last(), start.members(Members.NONE));
        }
        var _ = held(in.version(), in);
        return wellFormed(SnapshotFormat::headAfterVersion, in);
    }

    /** Reads only the stored hold, with which a snapshot begins. */
    public static Set<HeldWork> heldWork(BinaryInput in) {
        return HeldWork.ofBits(held(version(in), in));
    }

    private static int version(BinaryInput in) {
        int version = in.readVersion();
        if (version == TableEnvelope.VERSION) {
            throw MalformedException.unsupported(
                    "The snapshot holds entities, but this machine has another kind of state."
                            + " A group cannot change from one to the other."
                            + " If it has a feed instead, keep .publishing(...).");
        }
        if (version < WITHOUT_CLOCK || version > WITH_HOLD) {
            throw MalformedException.unsupported("The snapshot has version " + version + ", which this build does not"
                    + " support; its newest is version "
                    + WITH_HOLD + ". Another version of Murmuration wrote it; run the same version on all nodes.");
        }
        return version;
    }

    private static Head headAfterVersion(BinaryInput in) {
        return new Head(
                in.uuid(),
                ModelFormat.entryId(in),
                ModelFormat.membersWithLevel(
                        in, in.version() >= WITH_MANAGED_STATE ? in.flag() : in.version() == WITH_LEVEL));
    }

    private static void write(BinaryOutput out, Snapshot snapshot) {
        if (snapshot.managed().held() != 0) {
            out.octet(WITH_HOLD);
            out.octet(snapshot.managed().held());
        }
        out.octet(snapshot.managed().rows() == null ? WITH_PENDING_WORK : WITH_ROWS);
        out.uuid(snapshot.group());
        ModelFormat.write(out, snapshot.last());
        out.flag(ModelFormat.hasFeatureLevel(snapshot.members()));
        ModelFormat.writeWithLevel(out, snapshot.members());
        out.signed(snapshot.timeMillis());
        out.signed(snapshot.elapsedMillis());
        out.signed(snapshot.clockMillis());
        out.fixed(snapshot.shape());
        out.fixed(snapshot.chain());
        out.list(snapshot.sessions(), SnapshotFormat::write);
        out.list(snapshot.gone(), SnapshotFormat::write);
        ModelFormat.write(out, snapshot.state());
        ManagedStateFormat.write(out, snapshot.managed());
    }

    private static void write(BinaryOutput out, Snapshot.Session session) {
        out.number(session.session());
        out.uuid(session.life());
        out.repeated(session.node());
        out.number(session.lowest());
        out.signed(session.usedMillis());
        out.list(session.outcomes(), ClientFormats::write);
    }

    private static Snapshot.Session session(BinaryInput in) {
        return new Snapshot.Session(
                in.number(), in.uuid(), in.repeated(), in.number(), in.signed(), in.list(ClientFormats::outcome));
    }

    private static void write(BinaryOutput out, Snapshot.Gone gone) {
        out.number(gone.session());
        out.uuid(gone.life());
        out.repeated(gone.node());
    }

    private static Snapshot.Gone gone(BinaryInput in) {
        return new Snapshot.Gone(in.number(), in.uuid(), in.repeated());
    }
}
