package io.murmuration.data.archive;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Change;
import io.murmuration.core.apply.DiscardedRequests;
import io.murmuration.core.apply.EntryApplier;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.PreparedEntry;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.rows.ListedOutcome;
import io.murmuration.core.apply.rows.ListedOutcomes;
import io.murmuration.core.apply.rows.RowEffects;
import io.murmuration.core.apply.rows.RowPage;
import io.murmuration.core.apply.rows.RowTimers;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Payload.EffectCompleted.Note;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.data.archive.Origins.Root;
import io.murmuration.machine.Action;
import io.murmuration.machine.internal.HeldWork;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Continues a replay to the end of its log, and reports each effect that may have reached its receiver, with what the
 * log knows of its outcome. Not thread-safe; each replay needs its own.
 */
public final class LaterEffects {
    private static final int PAGE = 1_000;

    /** What has emitted an effect. */
    public enum Emitter {
        /** Nothing in the replay, which has begun with it. */
        EARLIER,
        TIMER,
        /** A sent command, or the result of an effect. */
        INDIRECT,
        COMMAND
    }

    /** What became of an effect. */
    public enum Outcome {
        /** Its handler has succeeded. Below feature level 8, it may also have been given up. */
        COMPLETED,
        /** An attempt limit has ended it. An attempt may have arrived nevertheless. */
        GIVEN_UP,
        /** An operator has removed it, possibly after attempts. */
        DISCARDED,
        /** It is pending when the log ends. */
        UNKNOWN
    }

    /**
     * An effect that may have reached its receiver.
     *
     * @param owner the cell of its entity
     * @param replaces the outcome of an earlier list that an operator has let it repeat, or null
     * @param cause the effect whose result has emitted it, or null
     * @param endedMillis the timestamp of its outcome, or 0
     */
    @SuppressWarnings("ArrayRecordComponent") // it is not compared
    public record Found(
            ManagedState.Effect effect,
            byte[] owner,
            @Nullable ListedOutcome replaces,
            Emitter emitter,
            Root root,
            @Nullable UUID cause,
            Outcome outcome,
            long endedMillis,
            @Nullable Encoded result) {}

    /** Receives what the replay finds. */
    public interface Listener {
        void effect(Found found);

        default void discarded(ManagedState.Timer timer, long timeMillis) {}

        /** A caller's command was accepted. */
        default void command() {}

        default void purged(long timeMillis) {}
    }

    /** The pending effects of one entry. */
    private record Emitted(
            Emitter emitter, Root root, @Nullable UUID cause, long count) {}

    private final LogReplay replay;
    private final AppliedState<?> state;
    private final UUID group;
    private final Origins origins;
    private final Predicate<Encoded> isMail;
    private final Listener listener;
    private final boolean afterCut;

    /** By the index of their entry. The backlog bounds them. */
    private final Map<Long, Emitted> pending = new HashMap<>();

    /** The types that have been commands for entities of the same group. */
    private final Set<String> sentTypes = new HashSet<>();

    /** What the effects of the entry that is being applied come from. */
    private Emitted applying = new Emitted(Emitter.INDIRECT, Root.UNKNOWN, null, 0);

    private @Nullable String firing;
    private RowTable before;

    /** The last index at which effects were not held. Later ones have not been attempted. */
    private long unheldIndex;

    /**
     * @param afterCut whether the replay stands at the cut, and not at the start of a later interval
     * @param isMail recognizes the commands for other shards, and requests and their answers
     */
    public LaterEffects(
            LogReplay replay, boolean afterCut, Origins origins, Predicate<Encoded> isMail, Listener listener) {
        this.replay = replay;
        this.state = replay.state();
        this.group = state.blueprint().id();
        this.afterCut = afterCut;
        this.origins = origins;
        this.isMail = isMail;
        this.listener = listener;
        this.before = Objects.requireNonNull(state.table());
        this.unheldIndex = state.applied().index();
    }

    /** Also reports the pending effects if a damaged file ends the log early. */
    public void run(Consumer<Entry> progress) throws IOException {
        long start = state.applied().index();
        origins.begin(initialRoot());
        state.onResult(this::folded);
        try {
            replay.applyUntil(Long.MAX_VALUE, entry -> {
                progress.accept(entry);
                prepare(entry);
            });
        } finally {
            if (afterCut) {
                origins.followed(group, start, state.applied().index());
            }
            reportPending();
        }
    }

    private Root initialRoot() {
        return afterCut ? Root.PENDING : Root.UNKNOWN;
    }

    private void prepare(Entry entry) {
        before = Objects.requireNonNull(state.table());
        firing = null;
        if (!isHeld(HeldWork.EFFECTS)) {
            unheldIndex = entry.index();
        }
        if (entry.payload().unevaluated() instanceof Payload.Proposed proposed) {
            Source.Dependency sender = Cut.causeOf(entry);
            applying = sender == null
                    ? new Emitted(Emitter.COMMAND, Root.CALLER, null, 0)
                    : new Emitted(Emitter.INDIRECT, new Root(Origins.Repeats.MAYBE, afterCut ? sender : null), null, 0);
            SystemCommand command = SystemCommand.of(SourcedCommand.unwrap(proposed.command()));
            if (command != null && PreparedEntry.of(entry, state).answered() == null) {
                intervened(command, entry.timeMillis());
            }
            return;
        }
        PreparedEntry next = PreparedEntry.of(entry, state);
        if (next.timer() != null) {
            firing = next.timer().key();
            applying = new Emitted(Emitter.TIMER, origins.ofTimer(firing), null, 0);
        } else if (next.effect() != null && next.payload() instanceof Payload.EffectCompleted completed) {
            completed(next.effect(), completed, entry.timeMillis());
            if (entry.payload().unevaluated() instanceof Payload.Held) {
                origins.continued(EntryApplier.timerOfResult(completed), applying.root(), next.time());
            }
        } else {
            applying = new Emitted(Emitter.INDIRECT, initialRoot(), null, 0);
        }
    }

    private void completed(ManagedState.Effect effect, Payload.EffectCompleted completion, long timeMillis) {
        Encoded result = completion.result();
        Emitted source = take(effect);
        applying = new Emitted(Emitter.INDIRECT, source.root(), effect.id(), 0);
        ListedOutcomes.Match listed = state.managed().outcomes.match(effect);
        if (effect.value().equals(result) && completion.note() == Note.NONE) {
            sentTypes.add(effect.value().manifest()); // Within a group, a sent command is its own result.
        } else if (listed == null || listed.verdict() != ListedOutcomes.Verdict.COMPLETE) {
            Outcome outcome = completion.note() == Note.GIVEN_UP ? Outcome.GIVEN_UP : Outcome.COMPLETED;
            report(effect, effects().ownerOf(effect), source, outcome, timeMillis, result);
        }
    }

    private void intervened(SystemCommand command, long timeMillis) {
        ManagedTables managed = state.managed();
        switch (command.kind()) {
            case DISCARD_EFFECT -> {
                ManagedState.Effect effect = managed.effects.find(command.target());
                if (effect != null) {
                    Emitted source = take(effect);
                    report(effect, effects().ownerOf(effect), source, Outcome.DISCARDED, timeMillis, null);
                    String timer = DiscardedRequests.timerOf(effect);
                    if (timer != null) {
                        origins.continued(timer, source.root(), state.time());
                    }
                }
            }
            case DISCARD_TIMER -> {
                ManagedState.Timer timer = managed.timers.named(command.target());
                if (timer != null) {
                    listener.discarded(timer, timeMillis);
                }
            }
            case PURGE -> listener.purged(timeMillis);
            default -> {}
        }
    }

    private void folded(Change change) {
        long emitted = 0;
        for (ManagedTables.Prepared each : change.actions()) {
            if (each.action() instanceof Action.Emit) {
                emitted++;
                if (afterCut && isMail.test(Objects.requireNonNull(each.value()))) {
                    origins.sent(new Source.Dependency(group, change.meta().index()), applying.root());
                }
            }
        }
        if (emitted > 0) {
            pending.put(
                    change.meta().index(), new Emitted(applying.emitter(), applying.root(), applying.cause(), emitted));
        }
        origins.folded(applying.root(), firing, change.actions(), key -> RowTimers.in(before, key), state.time());
        if (applying.emitter() == Emitter.COMMAND && !(change.reply() instanceof Reply.Declined)) {
            listener.command();
        }
    }

    private Emitted take(ManagedState.Effect effect) {
        Emitted source = pending.remove(effect.index());
        if (source == null) {
            return new Emitted(Emitter.EARLIER, initialRoot(), null, 0);
        }
        if (source.count() > 1) {
            pending.put(
                    effect.index(), new Emitted(source.emitter(), source.root(), source.cause(), source.count() - 1));
        }
        return source;
    }

    /** A command for another entity is undone with the rest, but its discard is undone too. */
    private void report(
            ManagedState.Effect effect,
            byte[] owner,
            Emitted source,
            Outcome outcome,
            long timeMillis,
            @Nullable Encoded result) {
        boolean isSent =
                isMail.test(effect.value()) || sentTypes.contains(effect.value().manifest());
        if (!isSent || outcome == Outcome.DISCARDED) {
            ListedOutcomes.Match listed = state.managed().outcomes.match(effect, owner);
            ListedOutcome replaces =
                    listed != null && listed.verdict() == ListedOutcomes.Verdict.DELIVER && listed.usesUp()
                            ? listed.outcome()
                            : null;
            listener.effect(new Found(
                    effect,
                    owner,
                    replaces,
                    source.emitter(),
                    source.root(),
                    source.cause(),
                    outcome,
                    timeMillis,
                    result));
        }
    }

    /** Without a hold, the service may have gone on to deliver all of them. */
    private void reportPending() {
        RowEffects effects = effects();
        boolean held = isHeld(HeldWork.EFFECTS);
        long after = -1;
        for (boolean more = true; more; ) {
            RowPage<ManagedState.Effect> page = effects.page(after, PAGE);
            for (RowPage.Item<ManagedState.Effect> item : page.items()) {
                ManagedState.Effect effect = item.value();
                byte[] owner = effects.ownerAt(item.sequence());
                ListedOutcomes.Match listed = state.managed().outcomes.match(effect, owner);
                boolean attempted = !held || (item.ahead() == 0 && effect.index() <= unheldIndex);
                if (attempted && (listed == null || listed.verdict() == ListedOutcomes.Verdict.DELIVER)) {
                    report(effect, owner, take(effect), Outcome.UNKNOWN, 0, null);
                }
                after = item.sequence();
            }
            more = page.more();
        }
    }

    private RowEffects effects() {
        return (RowEffects) state.managed().effects;
    }

    /** Whether the log has a hold of this work where the replay stands. */
    public boolean isHeld(HeldWork work) {
        return state.managed().hold.kinds().contains(work);
    }

    /** Visits the application's timers that could fire within a time after the log's end. */
    public void dueWithin(long millis, Consumer<ManagedState.Timer> visitor) {
        ((RowTimers) state.managed().timers).dueWithin(millis, state.time(), timer -> {
            if (!timer.key().startsWith("//")) {
                visitor.accept(timer);
            }
        });
    }
}
