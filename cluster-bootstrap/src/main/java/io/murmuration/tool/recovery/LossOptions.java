package io.murmuration.tool.recovery;

import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.JournalInspection.Damage;
import io.murmuration.tool.cli.CommandException;
import picocli.CommandLine.Option;

/** The options with which {@code murmuration recover} accepts a journal that has lost its end. */
final class LossOptions {
    @Option(
            names = "--accept-loss",
            description = "Keep what is left of a journal that has lost its end, although acknowledged"
                    + " commands may be missing.")
    boolean accept;

    @Option(
            names = "--erase-others",
            description = "With --accept-loss, erase this node's replicas of all groups that have not been recovered.")
    boolean eraseOthers;

    /** Throws unless the journal is intact, apart from a loss that these options accept. */
    void check(JournalInspection inspection) {
        if (eraseOthers && !accept) {
            throw CommandException.unusable("--erase-others needs --accept-loss. Nothing was changed.");
        }
        Damage lostEnd = inspection.lostEnd();
        for (Damage damage : inspection.damages()) {
            if (!damage.file().endsWith(".snapshot") && !damage.equals(lostEnd)) {
                throw Survivor.refusal(damage.file() + " is corrupt: " + damage.finding()
                        + " Run \"murmuration journal verify " + inspection.folder() + "\" for details."
                        + Survivor.ALTERNATIVES
                        + (accept && damage.file().endsWith(".wal")
                                ? " As a last resort, move that segment and all later ones elsewhere, and"
                                        + " repeat this command, which gives up their records."
                                : ""));
            }
        }
        if (lostEnd != null && !accept) {
            throw Survivor.refusal(lostEnd.file() + " shows a loss: " + lostEnd.finding() + Survivor.ALTERNATIVES
                    + " To keep what is left here, although acknowledged commands may be missing, add --accept-loss.");
        }
    }
}
