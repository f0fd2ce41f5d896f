package io.murmuration.tool.backup;

import io.murmuration.core.model.EntryId;
import io.murmuration.tool.cli.CommandException;
import java.util.Locale;
import picocli.CommandLine.Option;

/** The option that moves a restored or recovered group's log past every index that its predecessor may have used. */
public final class AdvanceOption {
    /** Leaves room for thousands of restores below 2^63. */
    private static final long ADVANCE_MAX = 1_000_000_000_000_000L;

    @Option(
            names = "--advance-index",
            paramLabel = "N",
            description = "How many log indices to skip, so that indices used as fencing tokens or ids do not repeat."
                    + " Choose more than the group can have written since (default: ${DEFAULT-VALUE}).")
    private long advance = 1_000_000_000L;

    /** Returns where the new log begins. It begins in a new term, and so at a new index even without an advance. */
    public EntryId after(long index, long term) {
        if (advance < 0 || advance > ADVANCE_MAX) {
            throw CommandException.unusable(String.format(
                    Locale.ROOT, "--advance-index is %,d; it must be between 0 and %,d.", advance, ADVANCE_MAX));
        }
        return new EntryId(index + Math.max(1, advance), term + 1);
    }
}
