package io.murmuration.core.apply;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ClientRpc.Reply.Aborted.Cause;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Folds the leader's next entries on a copy of the state, before they are appended, and decides which are aborted. Not
 * thread-safe.
 *
 * <p>Deciding after the commit would be unsafe. A new leader whose fold throws cannot know whether its predecessor, on
 * another release, has acknowledged the command; and a follower whose fold does not throw would serve reads of a
 * command that is then rejected.
 */
final class DryRuns {
    /** No caller reads the reason, and a timer may be postponed many times. */
    private static final Reply.Aborted POSTPONED = new Reply.Aborted(Cause.BACKLOG_FULL, "");

    private final Blueprint<?> blueprint;
    private final AppliedState<?> committed;
    private final int commandBytesMax;
    private final LeaderPort port;
    private @Nullable DryRun request;
    private @Nullable DryRunCopy copy;
    private boolean copying;

    DryRuns(Blueprint<?> blueprint, AppliedState<?> committed, int commandBytesMax, LeaderPort port) {
        this.blueprint = blueprint;
        this.committed = committed;
        this.commandBytesMax = commandBytesMax;
        this.port = port;
    }

    /** Replaces any earlier request, which Log no longer waits for. */
    void requested(DryRun next) {
        request = next;
        if (!next.continues()) {
            copy = null;
        }
    }

    void end() {
        request = null;
        copy = null;
    }

    boolean isCopying() {
        return copying;
    }

    void copied(DryRunCopy result) {
        copying = false;
        copy = request == null ? null : result;
        if (result.failure != null) {
            port.report(
                    "commands are logged without a dry run (the state cannot be copied; make it immutable)",
                    result.failure);
        }
    }

    /** Answers the request if possible. A new copy needs the whole log to be applied. */
    void step() {
        DryRun next = request;
        if (next == null || copying) {
            return;
        }
        if (copy != null && copy.state != null && copy.state.applied().index() != next.previous()) {
            copy = null;
        }
        if (copy != null) {
            request = null;
            port.dryRunEnded(
                    copy.state == null
                            ? next.result(next.entries().size(), Map.of())
                            : run(next, copy.state, copy.mutable));
        } else if (committed.applied().index() == next.previous()) {
            Image<?> image = committed.image();
            copying = true;
            port.copy(() -> DryRunCopy.of(blueprint, image, commandBytesMax));
        }
    }

    private DryRun.Result run(DryRun next, AppliedState<?> state, boolean mutable) {
        Map<Long, Reply.Aborted> aborted = new HashMap<>();
        int count = 0;
        while (count < next.entries().size() && copy != null) {
            Entry entry = next.entries().get(count++);
            Reply.Aborted reply = fold(entry, state);
            if (reply != null) {
                aborted.put(entry.index(), reply);
                state.fold(
                        new Entry(entry.id(), entry.timeMillis(), new Payload.Aborted(entry.payload(), reply)), null);
                // The aborted fold may have modified the copy. An empty state can also have become mutable since.
                if (mutable || !blueprint.codec().looksImmutable(state.state())) {
                    copy = null;
                }
            }
        }
        return next.result(count, aborted);
    }

    /** Returns why the entry must be aborted, or null if it is logged as it is. */
    private Reply.@Nullable Aborted fold(Entry entry, AppliedState<?> state) {
        try {
            state.fold(entry, null);
            return null;
        } catch (BacklogFull full) {
            if (entry.payload() instanceof Payload.Tick) {
                return POSTPONED;
            }
            return new Reply.Aborted(
                    Cause.BACKLOG_FULL,
                    "The command was not applied, because it emits an effect and " + full.getMessage()
                            + " Retry later. Replica.explain() on the leader names an effect that is failing.");
        } catch (RelayTooLarge large) {
            return new Reply.Aborted(Cause.FOLD_THREW, String.valueOf(large.getMessage()));
        } catch (FoldFailed failure) {
            Throwable cause = Objects.requireNonNull(failure.getCause());
            if (!failure.foldThrew() || !blueprint.machine().options().rejectsOnException()) {
                // The replicas stop at this entry, as they do without a dry run.
                copy = null;
                return null;
            }
            port.report(
                    "rejects a command (its fold threw) command=" + failure.command() + " index=" + entry.index(),
                    cause);
            return new Reply.Aborted(
                    Cause.FOLD_THREW,
                    ReplyLimits.truncated(
                            "The fold for " + failure.command() + " threw " + FoldFailed.describe(cause) + "."));
        }
    }
}
