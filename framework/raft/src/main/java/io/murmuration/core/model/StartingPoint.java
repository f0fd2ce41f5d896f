package io.murmuration.core.model;

import io.murmuration.core.model.StoreRecord.BallotCast;
import io.murmuration.core.model.StoreRecord.Base;
import io.murmuration.core.model.StoreRecord.SnapshotInstalled;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The state from which a replica starts, derived from its journal and its newest snapshot. A snapshot that the log does
 * not cover is adopted: it was taken or pulled, and became durable before the journal record about it.
 *
 * @param recovered the initial state of Election and Log
 * @param state where the Machine starts
 * @param records the records to make durable first, so that the next replay gives the same result; may be empty
 */
public record StartingPoint(Recovered recovered, State state, List<StoreRecord> records) {
    /** Where a Machine starts. */
    public enum State {
        /** In the machine's initial state, before the first entry. */
        INITIAL,
        /** In the state of the newest snapshot. */
        SNAPSHOT,
        /** Without a state: the snapshot on which the log is based is lost, and another member must supply one. */
        LOST
    }

    /** Copies the list. */
    public StartingPoint {
        records = List.copyOf(records);
    }

    /**
     * Reconciles the journal with the newest snapshot.
     *
     * @param journal the state recovered from the journal
     * @param last the last entry of the newest readable snapshot of this incarnation; {@link EntryId#NONE} if there is
     *     none
     * @param members the configuration at {@code last}
     * @return the starting point
     * @throws InvariantViolation if the journal and the snapshot belong to different histories
     */
    public static StartingPoint of(Recovered journal, EntryId last, Members members) {
        StartingPoint based = atRestorePoint(journal);
        StartingPoint point = reconciled(based.recovered(), last, members);
        List<StoreRecord> records = new ArrayList<>(based.records());
        records.addAll(point.records());
        return new StartingPoint(point.recovered(), point.state(), records);
    }

    /**
     * Gives a restored group its first base. This does not depend on the snapshot, so a node that cannot read it
     * fetches another member's, instead of starting from the initial state.
     */
    private static StartingPoint atRestorePoint(Recovered journal) {
        RestorePoint restored = journal.metadata().restored();
        return restored != null && journal.base().equals(EntryId.NONE)
                ? adopted(journal, restored.last(), restored.members(journal.founded()))
                : new StartingPoint(journal, State.LOST, List.of());
    }

    private static StartingPoint reconciled(Recovered journal, EntryId last, Members members) {
        EntryId base = journal.base();
        if (last.equals(EntryId.NONE) || last.index() < base.index()) {
            State state = base.equals(EntryId.NONE) ? State.INITIAL : State.LOST;
            return new StartingPoint(journal, state, List.of());
        }
        if (covers(journal, last)) {
            return new StartingPoint(journal, State.SNAPSHOT, List.of());
        }
        if (last.index() == base.index()) {
            throw new InvariantViolation("The newest snapshot ends with " + last + ", but the journal's prefix"
                    + " ends with " + base + ": two histories are mixed.");
        }
        if (last.index() <= journal.commit()) {
            throw new InvariantViolation("The newest snapshot ends with " + last
                    + ", but the journal has committed another entry there: two histories are mixed.");
        }
        return adopted(journal, last, members);
    }

    /**
     * Ignores the local state, which is not trusted. Another member must supply the state.
     *
     * @param journal the state recovered from the journal
     * @return a starting point without a state
     */
    public static StartingPoint withoutState(Recovered journal) {
        StartingPoint based = atRestorePoint(journal);
        return new StartingPoint(based.recovered(), State.LOST, based.records());
    }

    /** {@return this starting point with a further record to make durable first} */
    public StartingPoint with(StoreRecord record) {
        List<StoreRecord> all = new ArrayList<>(records);
        all.add(record);
        return new StartingPoint(recovered, state, all);
    }

    private static boolean covers(Recovered journal, EntryId last) {
        long position = last.index() - journal.evicted().lastOr(journal.base()).index() - 1;
        if (position < 0) {
            return last.equals(journal.base()) || journal.evicted().holds(last);
        }
        List<Entry> entries = journal.entries();
        return position < entries.size() && entries.get((int) position).id().equals(last);
    }

    /**
     * Replaces the log, whose conflicting entries are uncommitted. By fence rule F1, the ballot must be stored before
     * the log reaches its term.
     */
    private static StartingPoint adopted(Recovered journal, EntryId last, Members members) {
        List<StoreRecord> records = new ArrayList<>();
        Ballot ballot = journal.ballot();
        if (last.term() > ballot.term()) {
            ballot = new Ballot(last.term(), null);
            records.add(new BallotCast(ballot));
        }
        Base base = new Base(
                Objects.requireNonNull(journal.group(), "A replica with a snapshot must belong to a group."),
                Objects.requireNonNull(journal.incarnation(), "A bootstrapped replica must have an incarnation."),
                journal.founded(),
                members,
                ballot,
                last);
        records.add(new SnapshotInstalled(base, null));
        Recovered recovered = new Recovered(
                journal.incarnation(),
                journal.group(),
                ballot,
                last,
                journal.founded(),
                members,
                List.of(),
                journal.metadata());
        return new StartingPoint(recovered, State.SNAPSHOT, records);
    }
}
