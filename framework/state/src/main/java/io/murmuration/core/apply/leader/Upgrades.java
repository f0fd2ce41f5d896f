package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.MachineVersions;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.SchemaEntries;
import io.murmuration.core.apply.result.ResultWriter;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.text.Printable;
import io.murmuration.machine.internal.IndexNotReady;
import io.murmuration.machine.internal.InvalidKeys;
import io.murmuration.machine.internal.LoggedWrapper;
import io.murmuration.machine.internal.PendingUpgrade;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.machine.internal.SchemaChange;
import io.murmuration.machine.internal.SchemaChange.Step;
import io.murmuration.machine.spi.EntityRefused;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Decides what the leader logs for the {@link PendingUpgrade} of its speculative state. Not thread-safe. */
final class Upgrades {

    static final Payload UPGRADE = new Payload.SchemaChanged(new SchemaChange(Step.UPGRADE, "").text());

    /** A failure may be due to another member's release, so it can end within a term. */
    private static final long RETRY_MILLIS = 5_000;

    private static final int REASON_CHARS_MAX = 500;

    private final AppliedState<?> state;
    private final ResultWriter results;
    private @Nullable Long triedMillis;

    /** The change to log, and the result of its command if that was folded. */
    record Attempt(SchemaChange change, ResultWriter.@Nullable Written result) {}

    Upgrades(AppliedState<?> state, ResultWriter results) {
        this.state = state;
        this.results = results;
    }

    private @Nullable PendingUpgrade pending() {
        return state.logsResults() ? Objects.requireNonNull(state.schema()).upgrade() : null;
    }

    /** Whether an attempt must precede an entry. */
    boolean isDue(Entry next) {
        return pending() != null && (triedMillis == null || Math.abs(next.timeMillis() - triedMillis) >= RETRY_MILLIS);
    }

    /** Why another command may not be folded, or null. */
    @Nullable
    Refusal refusal(Encoded command) {
        PendingUpgrade pending = pending();
        return pending == null
                        || (state.state() instanceof LoggedWrapper wrapper && wrapper.handlesAlone(command.manifest()))
                ? null
                : new Refusal(
                                FailureCause.UPGRADE_PENDING,
                                ("The command was not applied, because it must follow the upgrade of the state. "
                                                + pending.failure())
                                        .strip())
                        .awaiting("the upgrade");
    }

    /** The limits of the backlog and of memory do not apply, because no command could run to end them. */
    Attempt attempt(PreparedEntry next, ReleaseGuard releases, LeaderPort port) {
        PendingUpgrade pending = pending();
        Blueprint<?> blueprint = state.blueprint();
        int to = state.managed().version;
        triedMillis = next.entry().timeMillis();
        try {
            Encoded command = pending == null
                    ? null
                    : MachineVersions.upgrade(
                            blueprint.group(),
                            next.index(),
                            blueprint.machine(),
                            blueprint.codec(),
                            pending.from(),
                            to);
            return command == null
                    ? new Attempt(new SchemaChange(Step.UPGRADE, ""), null)
                    : fold(next, command, releases);
        } catch (FoldFailed failure) {
            if (failure.unreadableEntity() != null) {
                port.failedToRead(failure.unreadableEntity());
            }
            String why = "The upgrade to machine version " + to + " has failed: "
                    + Printable.of(
                            FoldFailed.describe(Objects.requireNonNullElse(failure.getCause(), failure)),
                            REASON_CHARS_MAX)
                    + ". Commands are refused until a release that corrects it leads the group."
                    + " Deploy one with the same version.";
            port.report("refuses commands (" + why + ")", failure.getCause());
            return new Attempt(new SchemaChange(Step.UPGRADE_FAILED, "", why), null);
        }
    }

    /**
     * A command that has an invalid key, breaks a rule for rows or waits for an index, becomes a timer that the leader
     * sets aside or parks.
     */
    private Attempt fold(PreparedEntry next, Encoded command, ReleaseGuard releases) {
        SchemaChange done = new SchemaChange(Step.UPGRADE, "");
        try {
            Change change = state.evaluator().evaluate(next, command);
            if (!InvalidKeys.isRefusal(change.fold().result())) {
                Refusal refusal = releases.check(next, change);
                return refusal == null
                        ? new Attempt(done, results.write(next, change))
                        : new Attempt(new SchemaChange(Step.UPGRADE_FAILED, "", refusal.why()), null);
            }
        } catch (FoldFailed failure) {
            if (!(failure.getCause() instanceof EntityRefused refused)) {
                throw failure;
            } else if (refused.isElsewhere()) {
                return new Attempt(done, null);
            } else if (!Refusals.isOfInput(refused)
                    && !(refused.getCause() instanceof IndexNotReady)
                    && !(refused.getCause() instanceof IllegalStateException)) {
                throw failure;
            }
        }
        return new Attempt(SchemaEntries.upgradeByTimer(command), null);
    }
}
