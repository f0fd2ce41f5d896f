package io.murmuration.core.model.storage;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.BallotCast;
import io.murmuration.core.model.StoreRecord.Base;
import io.murmuration.core.model.StoreRecord.PrefixDropped;
import io.murmuration.core.model.StoreRecord.SnapshotInstalled;

/**
 * Tracks the latest term and vote in journal order, and adds them to each base record. Log writes bases but does not
 * know the vote, and Election votes but does not know the base. Only the journal order determines which ballot a base
 * must carry, so that it survives the deletion of earlier records. Not thread-safe.
 */
public final class LastBallot {
    private Ballot last;

    /** Continues after a replay. */
    public LastBallot(Ballot recovered) {
        this.last = recovered;
    }

    /**
     * Processes the next record in journal order.
     *
     * @return the record to write: unchanged, except that a base gets the current ballot
     */
    public StoreRecord next(StoreRecord record) {
        if (record instanceof BallotCast cast) {
            last = last.laterOf(cast.ballot());
        } else if (record instanceof PrefixDropped dropped) {
            return new PrefixDropped(filled(dropped.base()));
        } else if (record instanceof SnapshotInstalled installed) {
            return new SnapshotInstalled(filled(installed.base()), installed.kept());
        }
        return record;
    }

    private Base filled(Base base) {
        return new Base(base.group(), base.incarnation(), base.founded(), base.members(), last, base.last());
    }
}
