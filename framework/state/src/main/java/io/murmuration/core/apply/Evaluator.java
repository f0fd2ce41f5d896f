package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Keys;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.CalledFold;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.FoldRules;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.LoggedWrapper;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.machine.spi.StateWrapper;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's folds, and encodes what they return. It changes nothing, unless a fold modifies a mutable
 * plain state. Not thread-safe; on the hot path.
 */
public final class Evaluator<S> {
    private final AppliedState<S> state;
    private final String group;
    private final UUID groupId;
    private final StateMachine<S> machine;
    private final Codec codec;
    private final ReplyEncoder replies;
    private final boolean observed;
    private final boolean hasCalls;
    private @Nullable FoldFailed observerFailure;
    private FoldMonitor monitor = FoldMonitor.NONE;
    private boolean dryRuns;
    private @Nullable ActionMeter meter;

    // The time of the last command, which the others of its batch share.
    private LogTime time = LogTime.START;
    private Instant instant = Instant.EPOCH;
    private Duration elapsed = Duration.ZERO;

    Evaluator(Blueprint<S> blueprint, AppliedState<S> state) {
        this.state = state;
        this.group = blueprint.group();
        this.groupId = blueprint.id();
        this.machine = blueprint.machine();
        this.codec = blueprint.codec();
        this.replies = new ReplyEncoder(machine, codec);
        this.observed = !machine.equals(machine.spi().unobserved());
        this.hasCalls = hasCalls(machine);
    }

    private static boolean hasCalls(StateMachine<?> machine) {
        EntityState<?> entities = EntityState.in(machine.initial());
        return entities != null && Kinds.of(entities.schema()).hasCalls();
    }

    /** Reports each fold from now on. */
    public void reportTo(FoldMonitor folds, boolean asDryRuns) {
        monitor = folds;
        dryRuns = asDryRuns;
    }

    /** Only a dry run may have a meter, which refuses results by the memory of its node. */
    public void meterWith(ActionMeter actions) {
        meter = actions;
    }

    public FoldMonitor monitor() {
        return monitor;
    }

    /**
     * Evaluates the command of an entry that has one.
     *
     * @throws FoldFailed if it cannot be decoded, or its fold throws
     * @throws TableFailed if a row cannot be read from the disk
     */
    public Change evaluate(PreparedEntry next) {
        ManagedState.Timer timer = next.timer();
        Encoded command = timer == null ? Objects.requireNonNull(next.command()) : commandOf(timer, next.index());
        return evaluate(next, command, state.foldRules());
    }

    /** Evaluates a command that the entry does not hold. */
    public Change evaluate(PreparedEntry next, Encoded command) {
        return evaluate(next, command, state.foldRules());
    }

    /** Evaluates a command under a {@link Change#refusal}. */
    public Change evaluateRefusing(PreparedEntry next, Encoded command, @Nullable String refusal) {
        return evaluate(next, command, state.foldRules().refusing(refusal));
    }

    Change evaluate(PreparedEntry next, Encoded encoded, FoldRules rules) {
        Meta meta = metaOf(next);
        Command<?> command = decode(encoded, meta);
        monitor.folds(next, command, dryRuns);
        boolean unattended = dryRuns && hasCalls && next.isUnattended(command);
        Applied<S, ?> result =
                fold(command, meta, unattended ? rules.withoutReceiver() : rules, dryRuns || state.logsResults());
        // A logged result is the same on all replicas, so they compare no digests of its values.
        OutcomeChain chain = state.logsResults() ? null : state.outcomes();
        Object after = Objects.requireNonNull(result.state());
        RowTable table = RowTable.of(after);
        List<CalledFold> emitters =
                table == null || result.actions().isEmpty() ? List.of() : table.emittersAt(meta.index());
        List<ManagedTables.Prepared> actions;
        ReplyEncoder.CommandResult outcome;
        try {
            actions = ManagedTables.prepare(
                    state.managed().timed(result.actions(), next, state.rules()),
                    emitters,
                    codec,
                    chain,
                    meterFor(next));
            outcome = replies.outcome(command, result, chain);
        } catch (Throwable thrown) {
            throw failure(command, meta, thrown);
        }
        return new Change(
                meta,
                encoded,
                after,
                table == null ? List.of() : table.editsAt(meta.index()),
                outcome,
                actions,
                new Change.Decoded(command, result, table),
                null,
                0,
                rules.refusal());
    }

    /**
     * Returns what a caller's command would do to a state of entities as the next entry, without the leader's
     * admission. The change lacks its edits, and must not be applied.
     *
     * @throws FoldFailed if it cannot be decoded, or its fold throws
     */
    public Change preview(Encoded encoded, String caller, long millis) {
        LogTime now = state.time().at(millis);
        Meta meta = new Meta(
                state.applied().index() + 1,
                state.applied().term(),
                Instant.ofEpochMilli(now.millis()),
                Duration.ofMillis(now.elapsedMillis()),
                groupId,
                state.managed().version,
                now.clockMillis(),
                Optional.of(caller),
                0);
        Command<?> command = decode(encoded, meta);
        S shared = state.state();
        // Its own rules keep the replica's caches from learning of changes that never happen.
        RowTable table = Objects.requireNonNull(RowTable.of(shared))
                .under(state.foldRules().onReplica(state.foldRules().mismatched()))
                .guardedBy(new RowTable.Guard(relation -> {}, warning -> {}));
        try {
            S before = table.placedIn(hasMutableWrappers(shared) ? withCopiedWrappers(shared) : shared);
            Applied<S, ?> result = machine.spi().unobserved().apply(before, command, meta);
            Object after = Objects.requireNonNull(result.state());
            return new Change(
                    meta,
                    encoded,
                    after,
                    List.of(),
                    replies.outcome(command, result, null),
                    ManagedTables.prepare(result.actions(), List.of(), codec, null, null),
                    new Change.Decoded(command, result, RowTable.of(after)),
                    null,
                    0,
                    null);
        } catch (Throwable thrown) {
            throw failure(command, meta, thrown);
        }
    }

    /** The command of a machine version is exempt, because all others would wait for it. */
    private @Nullable ActionMeter meterFor(PreparedEntry next) {
        if (meter == null || next.command() == null || !state.logsResults()) {
            return null;
        }
        meter.begin(next.index());
        return meter;
    }

    public Meta metaOf(PreparedEntry next) {
        if (next.time().millis() != time.millis() || next.time().elapsedMillis() != time.elapsedMillis()) {
            time = next.time();
            instant = Instant.ofEpochMilli(time.millis());
            elapsed = Duration.ofMillis(time.elapsedMillis());
        }
        long stamp = state.rules().stampsIds() ? next.time().clockMillis() : 0;
        return new Meta(
                next.index(),
                next.entry().term(),
                instant,
                elapsed,
                groupId,
                state.managed().version,
                stamp,
                next.caller(),
                0);
    }

    /** Folds a kept change's command again for any observers, because they receive decoded values. */
    void showToObservers(Change kept) {
        if (observed) {
            var _ = fold(
                    decode(kept.command(), kept.meta()),
                    kept.meta(),
                    state.foldRules().refusing(kept.refusal()),
                    true);
        }
    }

    /** The same for a logged change, which holds even if this release's fold fails. */
    void showLoggedToObservers(Change logged) {
        try {
            showToObservers(logged);
        } catch (FoldFailed unobserved) {
            observerFailure = unobserved;
        }
    }

    /** Returns once why that has last failed, and otherwise null. */
    public @Nullable FoldFailed takeObserverFailure() {
        FoldFailed failure = observerFailure;
        observerFailure = null;
        return failure;
    }

    /** An {@code isolated} fold must leave the wrappers intact, because its result is compared or discarded. */
    private Applied<S, ?> fold(Command<?> command, Meta meta, FoldRules rules, boolean isolated) {
        S shared = state.stateUnder(rules);
        try {
            S before = isolated && hasMutableWrappers(shared) ? withCopiedWrappers(shared) : shared;
            return state.rules().allowsAnyKey()
                    ? machine.apply(before, command, meta)
                    : Keys.restricted(() -> machine.apply(before, command, meta));
        } catch (Throwable thrown) { // includes the checked exceptions of Kotlin, Scala and Lombok, and Errors
            throw failure(command, meta, thrown);
        }
    }

    /** Any fold may add a mutable component. Inspects only the application's wrappers around entities. */
    private boolean hasMutableWrappers(S shared) {
        Object own = shared instanceof LoggedWrapper ? ((StateWrapper<?>) shared).content() : shared;
        return !(own instanceof EntityState<?>)
                && EntityState.in(own) != null
                && !codec.isImmutable(Objects.requireNonNull(own));
    }

    @SuppressWarnings("unchecked") // a copy of an S
    private S withCopiedWrappers(S shared) {
        Object wrappers = EntityState.withoutTable(Objects.requireNonNull(shared));
        Object copy = codec.decodeState(codec.encodeState(wrappers, Long.MAX_VALUE));
        if (shared instanceof LoggedWrapper) {
            // It is immutable, and finds its changes by identity.
            copy = ((StateWrapper<Object>) shared).withContent(((StateWrapper<Object>) copy).content());
        }
        return (S) EntityState.rewrapped(copy, Objects.requireNonNull(EntityState.in(shared)));
    }

    /** With logged results, a fold has changed nothing, and its retry would end each next leader too. */
    private Throwable survived(Throwable thrown) {
        Throwable cause = thrown instanceof Codec.CodecException ? thrown.getCause() : thrown;
        if (cause instanceof OutOfMemoryError full && !state.logsResults()) {
            throw full; // ends the process
        }
        return ApplicationErrors.caught(thrown);
    }

    private RuntimeException failure(Command<?> command, Meta meta, Throwable any) {
        Throwable thrown = survived(any);
        // A disk error says nothing about the command, so a dry run must not reject it.
        return thrown instanceof TableFailed disk ? disk : FoldFailed.threw(group, meta.index(), command, thrown);
    }

    private Encoded commandOf(ManagedState.Timer timer, long index) {
        try {
            return DiscardedRequests.commandOf(timer, codec, state.rules());
        } catch (Codec.CodecException unreadable) {
            throw new FoldFailed(
                    group,
                    index,
                    timer.command().manifest(),
                    "could not be decoded",
                    Refusals.of(String.valueOf(unreadable.getMessage()), unreadable));
        }
    }

    private Command<?> decode(Encoded encoded, Meta meta) {
        String manifest = encoded.manifest();
        try {
            if (codec.decode(encoded) instanceof Command<?> command) {
                return command;
            }
        } catch (Throwable any) {
            Throwable thrown = survived(any);
            throw new FoldFailed(group, meta.index(), manifest, "could not be decoded", thrown);
        }
        throw new FoldFailed(
                group,
                meta.index(),
                manifest,
                "could not be folded",
                new IllegalArgumentException("the decoded value is not a Command"));
    }
}
