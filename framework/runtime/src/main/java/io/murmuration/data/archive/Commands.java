package io.murmuration.data.archive;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.SourcedCommand;

/** Tells which entries an operator would miss, or not want back. */
final class Commands {
    /** The stored names of the commands with which a backup pauses and resumes a shard begin with this. */
    private static final String PAUSES = "io.murmuration.sharding.shard.Pauses$";

    private Commands() {}

    /** Whether it has the result of a fold, other than one that a backup of the service has caused. */
    static boolean isCommand(Entry entry) {
        return entry.payload() instanceof Payload.Evaluated logged
                && !(logged.original() instanceof Payload.Proposed proposed
                        && SourcedCommand.unwrap(proposed.command()).manifest().startsWith(PAUSES));
    }
}
