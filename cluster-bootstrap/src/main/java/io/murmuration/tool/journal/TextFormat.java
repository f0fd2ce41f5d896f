package io.murmuration.tool.journal;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.BallotCast;
import io.murmuration.core.model.StoreRecord.Base;
import io.murmuration.core.model.StoreRecord.EntriesAppended;
import io.murmuration.core.model.StoreRecord.Founded;
import io.murmuration.core.model.StoreRecord.PrefixDropped;
import io.murmuration.core.model.StoreRecord.Prepared;
import io.murmuration.core.model.StoreRecord.SnapshotInstalled;
import io.murmuration.core.model.request.SystemCommand;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats votes, configurations and records as text. */
final class TextFormat {
    private TextFormat() {}

    static String of(Ballot ballot) {
        Peer candidate = ballot.votedFor();
        return "term " + ballot.term() + ", " + (candidate == null ? "no vote" : "voted for " + candidate);
    }

    static String of(Members members) {
        String text = "voters " + of(members.voters());
        text += members.outgoing().isEmpty() ? "" : ", leaving " + of(members.outgoing());
        text += members.learners().isEmpty() ? "" : ", learners " + of(members.learners());
        text += members.featureLevel() == FeatureLevel.BASE ? "" : ", feature level " + members.featureLevel();
        return text + (members.machineVersion() == 0 ? "" : ", machine version " + members.machineVersion());
    }

    private static String of(List<Peer> peers) {
        return peers.isEmpty() ? "none" : peers.stream().map(Peer::toString).collect(Collectors.joining(" "));
    }

    static String of(SystemCommand.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static String of(StoreRecord record) {
        if (record instanceof BallotCast cast) {
            return "ballot  " + of(cast.ballot());
        }
        if (record instanceof Prepared prepared) {
            return "prepared  incarnation " + prepared.incarnation();
        }
        if (record instanceof Founded founded) {
            return "founded  group " + founded.group() + "  " + of(founded.members());
        }
        if (record instanceof PrefixDropped dropped) {
            return "base  a snapshot covers everything up to " + of(dropped.base());
        }
        if (record instanceof SnapshotInstalled installed) {
            EntryId kept = installed.kept();
            return "snapshot  installed from another node; the log begins after " + of(installed.base())
                    + (kept == null ? "" : ", and entries up to " + kept + " were kept");
        }
        if (record instanceof StoreRecord.CommitNoted noted) {
            return "commit  " + noted.index();
        }
        if (record instanceof StoreRecord.ResultsNoted noted) {
            return "results  digests of " + noted.first() + " to " + noted.last();
        }
        if (record instanceof StoreRecord.StateNoted noted) {
            if (noted.isOfDivergence()) {
                return "state  " + (noted.hash() == 0 ? "no longer diverged" : "diverged at " + noted.hash());
            }
            return "state  hash at " + noted.index();
        }
        if (record instanceof StoreRecord.LineageNoted noted) {
            return "lineage  " + noted.lineage().epochs().size() + " terms";
        }
        if (record instanceof StoreRecord.PinNoted pin) {
            return pin.equals(StoreRecord.PinNoted.NONE)
                    ? "pin  released"
                    : "pin  for the archive after " + pin.index();
        }
        if (record instanceof StoreRecord.HaltSet set) {
            return "halt  " + (set.halt() == null ? "lifted" : set.halt());
        }
        if (record instanceof StoreRecord.Restored restored) {
            return "restored  " + restored.point().last() + "  members "
                    + String.join(", ", restored.point().nodes()) + "  from "
                    + restored.point().predecessors().groups();
        }
        if (record instanceof StoreRecord.Erased erased) {
            return "tombstone  group " + erased.group()
                    + (erased.deleted() ? " was deleted" : " has removed this replica");
        }
        return "entries  "
                + (record instanceof EntriesAppended appended
                        ? appended.first() + " to " + appended.last()
                        : record.getClass().getSimpleName());
    }

    private static String of(Base base) {
        return base.last() + "  " + of(base.members()) + "  " + of(base.ballot());
    }
}
