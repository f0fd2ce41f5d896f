package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.BacklogFull;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.DataRoom;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.GrowthCheck;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.KeysFull;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.SentCommands;
import io.murmuration.core.apply.SentTooLarge;
import io.murmuration.core.apply.TimerMustWait;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.entities.TableMemory;
import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.ClientRpc.Reply.Aborted.Cause;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.spi.EntityRefused;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Folds the leader's next entries on a copy of the state, before they are appended, and decides which are aborted or
 * held. Not thread-safe.
 *
 * <p>Deciding after the commit would be unsafe. A new leader whose fold throws cannot know whether its predecessor, on
 * another release, has acknowledged the command; and a follower whose fold does not throw would serve reads of a
 * command that is then rejected.
 */
@SuppressWarnings("deprecation") // the entity types of machine.spi are deprecated for users only
final class DryRuns {
    /** Below feature level 5. No caller reads the reason, and a timer may be postponed many times. */
    private static final Reply.Aborted POSTPONED = new Reply.Aborted(Cause.BACKLOG_FULL, "");

    private static final long REPLY_BYTES_MAX = 32 << 10;
    private static final long COPY_BYTES_MIN = 16 << 10;
    private static final long COPY_BYTES_MAX = 1 << 20;

    private final Blueprint<?> blueprint;
    private final AppliedState<?> committed;
    private final SentCommands sent;
    private final WithheldEntities withheld;
    private final LeaderPort port;
    private final BiConsumer<Payload.EffectCompleted, String> resultRefused;
    private DataRoom room = DataRoom.UNLIMITED;
    private GrowthCheck growth;
    private long repliesEvictedAt;
    private @Nullable DryRun request;
    private @Nullable DryRunCopy copy;
    private boolean copying;

    /** False if the last decision was made before the entry's fold, which leaves the copy intact. */
    private boolean mayHaveFolded;

    /** A copy whose application state an aborted fold may have modified. The rest of it is intact. */
    private @Nullable AppliedState<?> tainted;

    /** {@code resultRefused} learns of a completion that is not logged, so that its effect stays pending. */
    DryRuns(
            Blueprint<?> blueprint,
            AppliedState<?> committed,
            SentCommands sent,
            WithheldEntities withheld,
            LeaderPort port,
            BiConsumer<Payload.EffectCompleted, String> resultRefused) {
        this.resultRefused = resultRefused;
        this.blueprint = blueprint;
        this.committed = committed;
        this.sent = sent;
        this.withheld = withheld;
        this.port = port;
        this.growth = new GrowthCheck(room, blueprint.machine().options());
    }

    /** Replaces any earlier request, which Log no longer waits for. */
    void requested(DryRun next) {
        request = next;
        if (!next.continues()) {
            dropCopy();
            tainted = null;
        }
    }

    void end() {
        request = null;
        tainted = null;
        dropCopy();
    }

    /** The log may depart from the dry runs, so entries that are not applied yet are folded again. */
    private void dropCopy() {
        copy = null;
        committed.kept().clear();
    }

    void limitData(DataRoom limit) {
        room = limit;
    }

    boolean isRequested() {
        return request != null;
    }

    boolean isCopying() {
        return copying;
    }

    void copied(DryRunCopy result) {
        copying = false;
        copy = request == null ? null : result;
        AppliedState<?> state = result.state;
        RowTable table = state == null ? null : state.table();
        if (state != null && table != null) {
            state.replaceState(table.guardedBy(withheld::requireReadable).placedIn(state.state()));
            state.keepResultsIn(committed, !result.mutable);
        }
        if (state != null) {
            growth = new GrowthCheck(room, blueprint.machine().options());
            state.limitGrowth(growth);
            repliesEvictedAt = -REPLY_BYTES_MAX;
        }
        if (result.failure != null) {
            port.report(
                    "commands are logged without a dry run (the state cannot be copied; make it immutable)",
                    result.failure);
        }
    }

    /** The state after the last dry run, or else the applied one. */
    AppliedState<?> latest() {
        return copy == null || copy.state == null ? committed : copy.state;
    }

    /**
     * Answers the request if possible. A new copy needs the whole log to be applied.
     *
     * @param keyBytesMax the size at which new idempotency keys are refused, or 0
     */
    void step(long keyBytesMax) {
        if (latest().managed().areRows() != committed.managed().areRows()) {
            dropCopy();
        }
        if (copy != null && copy.state != null) {
            copy.state.trimTable();
            copy.state.refuseKeysBeyond(keyBytesMax);
        }
        answer();
        TableMemory.of(committed.state())
                .exceeds(TableMemory.Use.DRY_RUNS, committed.kept().excessBytes());
    }

    /** Applying the entries of earlier dry runs makes room, and that never waits for a dry run. */
    private boolean hasRoom() {
        return committed.kept().excessBytes() <= 0
                && TableMemory.of(committed.state()).admits(TableMemory.Use.DRY_RUNS);
    }

    private void answer() {
        DryRun next = request;
        if (next == null || copying) {
            return;
        }
        if (copy != null && copy.state != null && copy.state.applied().index() != next.previous()) {
            dropCopy();
        }
        if (committed.applied().index() > next.previous()) {
            // Log has given up on a request that waited. The disk may now be ahead of the copy's table.
            dropCopy();
        }
        if (copy != null && !copy.mutable && growth.needsFreshCopy(committed)) {
            dropCopy();
        }
        if (copy != null) {
            if (!hasRoom()) {
                return;
            }
            request = null;
            port.dryRunEnded(
                    copy.state == null
                            ? next.result(next.entries().size(), Map.of())
                            : run(next, copy.state, copy.mutable));
        } else if (committed.applied().index() == next.previous()) {
            copying = true;
            port.copy(job());
        }
    }

    private Supplier<DryRunCopy> job() {
        long bytesMax = copyBytesMax();
        AppliedState<?> rest = tainted;
        tainted = null;
        if (rest != null
                && rest.applied().equals(committed.applied())
                && !committed.managed().areRows()) {
            Object original = committed.state();
            return () -> DryRunCopy.completing(original, blueprint.codec(), bytesMax, () -> rest);
        }
        Image<?> image = committed.image();
        return () -> DryRunCopy.of(blueprint, image, sent, bytesMax);
    }

    /** Dry runs that only protect the heap must not fill it. A decoded state takes many times its encoded size. */
    private long copyBytesMax() {
        return blueprint.machine().options().needsDryRun()
                ? Long.MAX_VALUE
                : Math.max(COPY_BYTES_MIN, Math.min(COPY_BYTES_MAX, room.share() / 128));
    }

    private DryRun.Result run(DryRun next, AppliedState<?> state, boolean mutable) {
        Map<Long, Payload> replaced = new HashMap<>();
        TableMemory memory = TableMemory.of(committed.state());
        long usedMax = memory.usedBytes() + Machine.SLICE_ROW_BYTES;
        int count = 0;
        while (count < next.entries().size()
                && copy != null
                && memory.usedBytes() < usedMax
                && (count == 0 || mutable || !growth.needsFreshCopy(committed))
                && (count == 0 || hasRoom())) {
            Entry entry = next.entries().get(count++);
            growth.next(entry.payload());
            evictReplies(state);
            Payload decision = decide(entry, state);
            if (decision != null) {
                replaced.put(entry.index(), decision);
                state.fold(new Entry(entry.id(), entry.timeMillis(), decision), null);
                // The aborted fold may have modified the copy. An empty state can also have become mutable since.
                if (mayHaveFolded && (mutable || !blueprint.codec().looksImmutable(state.state()))) {
                    dropCopy();
                    tainted = state;
                }
            }
        }
        return next.result(count, replaced);
    }

    /** The copy answers no caller, so it needs no replies. */
    private void evictReplies(AppliedState<?> state) {
        if (state.sessions().rememberedBytes() - repliesEvictedAt >= REPLY_BYTES_MAX
                && state.sessions().replyBytes() > REPLY_BYTES_MAX) {
            repliesEvictedAt = state.sessions().rememberedBytes();
            state.evictReplies(0);
        }
    }

    /** Returns what to log in place of the entry, or null if it is logged as it is. */
    private @Nullable Payload decide(Entry entry, AppliedState<?> state) {
        Payload payload = entry.payload();
        mayHaveFolded = true;
        try {
            state.fold(entry, null);
            return null;
        } catch (GrowthCheck.NoRoom full) {
            if (payload instanceof Payload.EffectCompleted completed) {
                return keptPending(completed, String.valueOf(full.getMessage()));
            }
            if (!(payload instanceof Payload.Proposed)) {
                port.report("sets a timer aside (the heap has no room for its rows)", full);
                return new Payload.Held(payload, new ManagedState.SetAside(String.valueOf(full.getMessage())));
            }
            return aborted(payload, Cause.BACKLOG_FULL, String.valueOf(full.getMessage()));
        } catch (TimerMustWait waits) {
            return new Payload.Held(payload, new ManagedState.Parked(waits.queue));
        } catch (BacklogFull full) {
            if (payload instanceof Payload.Tick) {
                return new Payload.Aborted(payload, POSTPONED);
            }
            if (payload instanceof Payload.EffectCompleted completed) {
                return keptPending(completed, "The sent command was not applied, because " + full.getMessage());
            }
            return aborted(
                    payload,
                    Cause.BACKLOG_FULL,
                    "The command was not applied, because it emits an effect and " + full.getMessage()
                            + " Retry later. Replica.explain() on the leader names an effect that is failing.");
        } catch (KeysFull full) {
            mayHaveFolded = false;
            return aborted(payload, Cause.BACKLOG_FULL, String.valueOf(full.getMessage()));
        } catch (SentTooLarge large) {
            return refused(payload, large);
        } catch (FoldFailed failure) {
            boolean rejects =
                    blueprint.machine().options().rejectsOnException() || failure.getCause() instanceof EntityRefused;
            Payload decision = rejects ? rejected(entry, state, failure) : null;
            if (decision == null) {
                // The replicas stop at this entry, as they do without a dry run.
                dropCopy();
            }
            return decision;
        }
    }

    /** Only a caller learns of a refusal, so a timer or an effect is kept until a release sends less. */
    private Payload refused(Payload payload, SentTooLarge large) {
        String why = String.valueOf(large.getMessage());
        port.report("refuses a command (it sends one that is too large)", large);
        if (payload instanceof Payload.EffectCompleted completed) {
            return keptPending(completed, why);
        }
        return payload instanceof Payload.Proposed
                ? aborted(payload, Cause.FOLD_THREW, why)
                : new Payload.Held(payload, new ManagedState.SetAside(why));
    }

    private Payload keptPending(Payload.EffectCompleted completed, String why) {
        resultRefused.accept(completed, why);
        return new Payload.NoOp();
    }

    private @Nullable Payload rejected(Entry entry, AppliedState<?> state, FoldFailed failure) {
        Throwable cause = Objects.requireNonNull(failure.getCause());
        ManagedState.Timer timer = state.holdsTimers()
                ? state.timerOf(entry.payload(), state.time().at(entry.timeMillis()))
                : null;
        String unreadable =
                timer == null ? null : UnreadableValues.whyNot(timer, blueprint.machine(), blueprint.codec());
        if (unreadable != null) {
            port.report(
                    "sets a timer aside (this release cannot read its command) command=" + failure.command() + " index="
                            + entry.index(),
                    cause);
            return new Payload.Held(entry.payload(), new ManagedState.SetAside(unreadable));
        }
        if (!failure.foldThrew()) {
            return null;
        }
        String why = ReplyLimits.truncated(
                "The fold for " + failure.command() + " threw " + FoldFailed.describe(cause) + ".");
        if (timer != null && cause instanceof EntityRefused) {
            port.report("sets a timer aside (its entity is refused) index=" + entry.index(), cause);
            return new Payload.Held(entry.payload(), new ManagedState.SetAside(why));
        }
        if (entry.payload() instanceof Payload.EffectCompleted completed
                && (cause instanceof EntityRefused || isSent(completed, state))) {
            return keptPending(completed, why);
        }
        port.report(
                "rejects a command (its fold threw) command=" + failure.command() + " index=" + entry.index(), cause);
        return aborted(entry.payload(), Cause.FOLD_THREW, why);
    }

    /** A command from one entity to another is retried until it is applied, as it is between shards. */
    private boolean isSent(Payload.EffectCompleted completed, AppliedState<?> state) {
        ManagedState.Effect effect = state.managed().effects.first(completed.key());
        return effect != null && sent.includes(effect.value(), blueprint.codec());
    }

    private static Payload aborted(Payload original, Cause cause, String why) {
        return new Payload.Aborted(original, new Reply.Aborted(cause, why));
    }
}
