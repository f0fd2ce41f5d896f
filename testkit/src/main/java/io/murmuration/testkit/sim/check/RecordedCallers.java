package io.murmuration.testkit.sim.check;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.machine.Meta;
import io.murmuration.testkit.sim.model.Invariant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Follows a caller's name from the client through the log to the fold. */
public final class RecordedCallers {
    private RecordedCallers() {}

    /** Requires that a fold sees the name under which its command was sent, and otherwise none. */
    public static void require(@Nullable String sent, Meta meta) {
        if (!meta.caller().equals(Optional.ofNullable(sent).map(ManagedState::nameOf))) {
            throw Invariant.TRUE_SOURCE.violatedBy("The fold at index " + meta.index() + " sees the caller "
                    + meta.caller() + " instead of " + sent + ".");
        }
    }

    /** Adds the caller of an entry that has no result to its metadata. */
    static Meta of(Entry entry, Meta meta) {
        return entry.payload() instanceof Payload.Aborted aborted
                        && aborted.original() instanceof Payload.Proposed proposed
                        && SourcedCommand.sourceOf(proposed.command()) instanceof Source.Caller caller
                ? meta.withCaller(caller.name())
                : meta;
    }
}
