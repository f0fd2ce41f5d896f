package io.murmuration.machine.internal;

import io.murmuration.machine.Action;
import io.murmuration.machine.Answer;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Keys;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowCount;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The commands and queries that one fold or query function calls. Tables are immutable, so each call continues from its
 * caller's table, and a rejection only has to return to an earlier one. Not thread-safe.
 */
public final class Calls {
    /** A step must fit into the name of an incarnation; see {@link Incarnations#after}. */
    private static final int COMMANDS_MAX = 100;

    private static final int DEPTH_MAX = 8;

    final EntityRows rows;

    /** Those of the addressed entity, whose rows count the work of all. */
    final Calls root;

    private final int depth;
    private final List<Action> actions = new ArrayList<>(0);
    private @Nullable Applied<?, ?> rejection;
    private boolean hasCommands;

    /** The rejected answers of {@code Rows.call}, until the fold ends. */
    private final List<Answer<?>> rejected = new ArrayList<>(0);

    private boolean handled;

    /** Whether the latest call is a tried one. */
    private boolean trying;

    // Only the root counts these.
    private int steps;

    /** The size of all changes that no running fold's writer counts. */
    long settledBytes;

    /** The keys that mark the rows of the entities that called folds have deleted. */
    final List<byte[]> garbage = new ArrayList<>(0);

    private final List<Exchanged> exchanged = new ArrayList<>(0);

    /** A called fold's actions are encoded after the last fold, and may share objects with its command or reply. */
    private record Exchanged(Object command, @Nullable Object reply, int hash) {
        void requireUnmodified() {
            if (hash != Objects.hash(command, reply)) {
                throw new IllegalStateException("A fold has modified the called "
                        + CallTargets.typeOf(command).getSimpleName()
                        + " or its reply in place, and the called fold may have kept it."
                        + " Use a copy, such as List.copyOf.");
            }
        }
    }

    Calls(EntityRows rows) {
        this.rows = rows;
        this.root = rows.caller == null ? this : rows.caller.root;
        this.depth = rows.caller == null ? 1 : rows.caller.depth + 1;
    }

    boolean hasCommands() {
        return hasCommands;
    }

    /** Notes whether the fold has read a rejection. */
    void endFold() {
        for (Answer<?> answer : rejected) {
            handled |= !UnreadAnswers.remove(answer);
        }
        rejected.clear();
    }

    /** Whether the ended fold has read a rejection, or has called a fold that went on after reading one. */
    public boolean isHandled() {
        return handled;
    }

    /** The fold that is being called has gone on after reading a rejection. */
    public void handledByCalled() {
        handled |= !trying;
    }

    /** Whether this fold runs within a tried call. */
    public boolean isTried() {
        return rows.caller != null && (rows.caller.trying || rows.caller.isTried());
    }

    /** The first rejection of a called command that was not tried, or null. */
    public @Nullable Applied<?, ?> rejection() {
        return rejection;
    }

    /** The actions of the called folds, in the order in which those have ended, and then the caller's own. */
    public List<Action> followedBy(List<Action> own) {
        exchanged.forEach(Exchanged::requireUnmodified);
        actions.addAll(own);
        return actions;
    }

    @SuppressWarnings("unchecked") // the builder has checked the type of the reply
    <R> Answer<R> call(Command<R> command, boolean tried) {
        CallTargets.Fold fold = rows.kinds.targets().foldOf(Objects.requireNonNull(command, "A call needs a command."));
        Meta meta = rows.meta;
        if (meta == null) {
            throw Refusals.of("A query cannot call a command. Call it from a fold.");
        }
        requireAllowed(command);
        if (++root.steps > COMMANDS_MAX) {
            throw refusal(
                    command,
                    "one command may call at most " + COMMANDS_MAX + " others",
                    ". Split the work into several steps.");
        }
        hasCommands = true;
        trying = tried;
        int garbageBefore = root.garbage.size();
        EntityState<?> state = rows.state();
        String key = state.schema().keyOf(command);
        Applied<?, ?> result;
        if (key == null) {
            result = Applied.rejected(state, InvalidKeys.OF_RECEIVER);
        } else {
            Kind kind = Objects.requireNonNull(rows.kinds.ofCommand(command));
            requireReachable(command, kind, key);
            rows.continueFrom(state);
            result = fold.call(state, kind, key, command, atStep(meta, root.steps), this);
        }
        if (result.reason() != null) {
            Answer<R> answer =
                    new Answer<>(Answer.Outcome.REJECTED, null, result.rejection(), InvalidKeys.isRefusal(result));
            if (tried) {
                root.garbage.subList(garbageBefore, root.garbage.size()).clear();
            } else {
                rejection = rejection == null ? result : rejection;
                rejected.add(answer);
                UnreadAnswers.add(answer);
            }
            return answer;
        }
        rows.continueFrom((EntityState<?>) result.state());
        actions.addAll(result.actions());
        root.exchanged.add(new Exchanged(command, result.reply(), Objects.hash(command, result.reply())));
        return new Answer<>(Answer.Outcome.ACCEPTED, (R) result.reply(), null);
    }

    /** The metadata of one fold of an entry. */
    public static Meta atStep(Meta meta, int step) {
        return new Meta(
                meta.index(),
                meta.term(),
                meta.time(),
                meta.elapsed(),
                meta.group(),
                meta.version(),
                meta.stamp(),
                meta.caller(),
                step);
    }

    @SuppressWarnings("unchecked") // the builder has checked the types
    <R> R query(Query<R> query) {
        Object function = rows.kinds.targets().functionOf(Objects.requireNonNull(query, "A call needs a query."));
        requireAllowed(query);
        R reply = function instanceof KeyedQuery<?, ?, ?> keyed
                ? readEntity((KeyedQuery<Object, Query<R>, R>) keyed, query)
                : readPage((PageQuery<?, Object, Query<R>, R>) function, query);
        return Objects.requireNonNull(
                reply,
                () -> "The answer to " + CallTargets.typeOf(query).getSimpleName()
                        + " is null; answer with a value, for example an Optional.");
    }

    private <R> R readEntity(KeyedQuery<Object, Query<R>, R> function, Query<R> query) {
        Kind kind = rows.kinds.named(function.kind());
        String key = function.keyOf(query);
        requireReachable(query, kind, key);
        EntityState<?> state = rows.state();
        Cells.Cell cell = Keys.isValid(key) ? kind.cell(state.table(), key) : null;
        rows.countRead(cell == null ? 0 : cell.stored().length);
        Object stored =
                cell == null ? null : kind.slot(state.table(), key, cell).entity();
        EntityRows theirs = new EntityRows(state, kind, key, null, this);
        try {
            return function.reader()
                    .apply(stored != null ? stored : state.table().copyOf(kind.initial()), theirs, query);
        } finally {
            theirs.requireIntact();
        }
    }

    private <R> R readPage(PageQuery<?, Object, Query<R>, R> function, Query<R> query) {
        Partitions rule = rows.kinds.partitions();
        if (rule.isDeclared() && !rule.ofKey(rows.entity).equals(rule.ofPage(function, query))) {
            throw refusal(
                    query,
                    "its range reaches into another partition",
                    ". Confine its range with KeyRange.withPrefix or RowRange.in.");
        }
        KeyRange range = function.range().apply(query);
        List<Page.Entry<Object>> entries = new ArrayList<>();
        PageSource source = function.source().apply(query);
        Cells cells = (Cells) rows.table();
        Catalog.requireTrusted(cells, rows.kinds.indexId(source.index()));
        if (function.counter() != null) {
            // It leaves half of the reads to its caller.
            RowCounter counter = new RowCounter(RowCount.LIMIT_MAX / 2, () -> rows.countRead(0));
            var _ = new PageScan(source, rows.kinds, cells, range, counter).acrossWithoutGaps(rows::countDeleted);
            return function.counter().apply(counter.count(), query);
        }
        Optional<String> next = new PageScan(source, rows.kinds, cells, range, rows.filling(entries, range.limit()))
                .acrossWithoutGaps(rows::countDeleted);
        if (entries.isEmpty()) {
            rows.countRead(0);
        }
        return function.answer().apply(new Page<>(entries, next), query);
    }

    private void requireAllowed(Object request) {
        if (root.rows.meta != null) {
            LegacyFolds.refuse("Rows.call or Rows.query", FoldRules.of(rows.table()));
        }
        if (depth > DEPTH_MAX) {
            throw refusal(
                    request,
                    "calls may be nested at most " + DEPTH_MAX + " deep",
                    ". Make the calls from one fold or query.");
        }
    }

    private void requireReachable(Object request, Kind kind, String key) {
        if (rows.kinds.partitions().separates(rows.entity, key)) {
            throw refusal(
                    request,
                    "its entity is in another partition",
                    " for the entity " + shown(key)
                            + (root.rows.meta == null ? ". Query that separately." : ". Send a request instead."));
        }
        for (Calls running = this; running != null; running = running.rows.caller) {
            if (running.rows.meta != null && running.rows.kind.equals(kind) && running.rows.entity.equals(key)) {
                throw refusal(
                        request,
                        "the fold of its entity is still running",
                        " for the entity " + key + ". Name another, or let that fold do the work.");
            }
        }
    }

    /** The key of a query may have any length. */
    private static String shown(String key) {
        return Keys.isValid(key) ? key : "with an invalid key";
    }

    private RuntimeException refusal(Object request, String cause, String rest) {
        String type = CallTargets.typeOf(request).getSimpleName();
        return Refusals.ofInput(
                Refusals.INVALID_CALL + cause + ". The entity " + shown(rows.entity) + " has called " + type + rest,
                null);
    }
}
