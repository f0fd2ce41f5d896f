package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.feed.EventScan;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.rows.RowFormat;
import io.murmuration.core.apply.rows.ValueRows;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.text.Printable;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.BareNumbers;
import io.murmuration.machine.internal.StoredSchema;
import io.murmuration.machine.internal.TimerKey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The timers, effects, retained replies and events of a state that this release cannot read. Nothing else decodes them
 * until they are needed, perhaps days after a rollout. The check is repeated after a replay, and after an unreadable
 * result. Not replicated, and not thread-safe.
 */
public final class UnreadableValues {
    private static final int ERROR_CHARS_MAX = 1_000;

    private final long index;
    private final List<ManagedState.Timer> timers = new ArrayList<>(0);
    private final List<ManagedState.Effect> effects = new ArrayList<>(0);
    private final List<ManagedState.Key> keys = new ArrayList<>(0);
    private final UnreadableRows timerRows = new UnreadableRows();
    private final UnreadableRows effectRows = new UnreadableRows();
    private final UnreadableRows keyRows = new UnreadableRows();
    private @Nullable ValueRows rows;
    private @Nullable EventScan events;
    private Set<String> dropping = Set.of();
    private Predicate<Encoded> retired = reply -> false;
    private String example = "";

    /**
     * How many values are unreadable.
     *
     * @param timers the timers, including those that are parked or set aside
     * @param effects the effects, including sent commands
     * @param replies the replies of idempotency keys
     * @param events the retained events
     * @param example the type of the first one that was found, and its error
     */
    public record Counts(int timers, int effects, int replies, long events, String example) {
        /** All values can be read. */
        public static final Counts NONE = new Counts(0, 0, 0, 0, "");

        /** {@return the number of all} */
        public long total() {
            return events + timers + effects + replies;
        }

        /** {@return the problem and its remedy} */
        public String sentence() {
            return "This release cannot read stored values (timers " + timers + ", effects " + effects
                    + ", replies of idempotency keys " + replies + ", events " + events
                    + "). Deploy the release that wrote them on this node, or another that reads them, before you"
                    + " restart other nodes." + discarding("timers", timers) + discarding("effects", effects)
                    + " The first was " + example.replace(Printable.of("\n "), " ")
                    + (example.endsWith(".") ? "" : ".");
        }

        private static String discarding(String kind, int count) {
            return count == 0 ? "" : " " + Remedy.command(kind) + " lists the " + kind + ", and can discard them.";
        }
    }

    /** Creates the result for the state at an index that has no such values. */
    public UnreadableValues(long index) {
        this.index = index;
    }

    /**
     * Returns a job that checks the Machine's values and may run on any thread, or null if there are none. It leaves
     * the events, and the rows after a first slice, to {@link #nextSlice}.
     */
    public static @Nullable Supplier<UnreadableValues> check(Machine<?> core, BooleanSupplier cancelled) {
        ManagedTables tables = core.appliedState().managed();
        FeedRows feed = core.hasState() ? core.appliedState().feed() : null;
        if (tables.isEmpty() && (feed == null || feed.count() == 0)) {
            return null;
        }
        ManagedState state = tables.copy();
        UnreadableValues found = new UnreadableValues(core.applied().index());
        found.events = feed == null ? null : new EventScan(feed);
        ReplicaSchema schema = core.appliedState().schema();
        found.dropping = schema == null ? Set.of() : Set.copyOf(schema.kinds().dropping());
        Blueprint<?> blueprint = core.blueprint();
        StoredSchema stored = schema == null || tables.keys.count() == 0
                ? null
                : StoredSchema.read(Objects.requireNonNull(core.appliedState().table()));
        found.retired = retiredReplies(stored, blueprint.codec());
        RowCounters counters = state.rows();
        if (counters == null) {
            return () -> found.search(state, blueprint.machine(), blueprint.codec(), cancelled);
        }
        found.rows = new ValueRows(Objects.requireNonNull(core.appliedState().table()), counters, tables.timers);
        Consumer<BooleanSupplier> first = found.nextSlice(core);
        return () -> {
            first.accept(cancelled);
            return found;
        };
    }

    /** Tests for the kept replies that no retry can receive, because this release has retired their command. */
    public static Predicate<Encoded> retiredReplies(@Nullable StoredSchema stored, Codec codec) {
        Set<String> earlier = new HashSet<>();
        if (stored != null) {
            stored.history().adopted().values().forEach(form -> earlier.add(form.name()));
        }
        return earlier.isEmpty() ? reply -> false : codec.retiredReplies(earlier::contains);
    }

    /** Whether all rows and events have been checked too. */
    public boolean isComplete() {
        return !holdsFiles() && (events == null || events.hasEnded());
    }

    /** Whether rows are left, for which it keeps the table's files. */
    public boolean holdsFiles() {
        return rows != null && !rows.hasEnded();
    }

    /** Gives up the remaining rows. No job may be running. */
    public void abandon() {
        if (rows != null) {
            rows.close();
        }
    }

    /** Takes up the rows that it has given up, in the present state. Returns false if it would miss some. */
    public boolean resumeIn(AppliedState<?> state) {
        return Objects.requireNonNull(rows).resumeIn(Objects.requireNonNull(state.table()), state.managed().timers);
    }

    /** Whether the table has failed, so that some values were not checked. */
    public boolean hasFailed() {
        return (rows != null && rows.hasFailed()) || (events != null && events.hasFailed());
    }

    /** Returns a job that checks rows or events until its time is up. It must run once, on any thread. */
    public Consumer<BooleanSupplier> nextSlice(Machine<?> core) {
        Codec codec = core.blueprint().codec();
        StateMachine<?> machine = core.blueprint().machine();
        if (holdsFiles()) {
            ValueRows left = Objects.requireNonNull(rows);
            return timeIsUp -> left.readSlice(row -> checkRow(row, machine, codec), timeIsUp);
        }
        EventScan scan = Objects.requireNonNull(events);
        RowCursor stored = scan.open(Objects.requireNonNull(core.appliedState().table()));
        return timeIsUp -> scan.check(stored, event -> noted(event, whyNotEvent(event, machine, codec)), timeIsUp);
    }

    private void checkRow(Row row, StateMachine<?> machine, Codec codec) {
        Record content = RowFormat.contentOf(row);
        if (content instanceof ManagedState.Timer timer) {
            if (notedTimer(timer, machine, codec)) {
                timerRows.add(row);
            }
        } else if (content instanceof ManagedState.Effect effect) {
            if (noted(effect.value(), whyNot(effect, machine, codec))) {
                effectRows.add(row);
            }
        } else if (content instanceof ManagedState.Key key && notedReply(key, codec)) {
            keyRows.add(row);
        }
    }

    /** The timers of a kind that the release drops are deleted with it. */
    private boolean notedTimer(ManagedState.Timer timer, StateMachine<?> machine, Codec codec) {
        TimerKey key = dropping.isEmpty() ? null : TimerKey.of(timer.key());
        return (key == null || !dropping.contains("/" + key.kind()))
                && noted(timer.command(), whyNot(timer, machine, codec));
    }

    private boolean notedReply(ManagedState.Key key, Codec codec) {
        Encoded reply = valueOf(key.reply());
        return reply != null && !retired.test(reply) && noted(reply, whyNot(reply, codec));
    }

    private UnreadableValues search(
            ManagedState state, StateMachine<?> machine, Codec codec, BooleanSupplier cancelled) {
        for (ManagedState.Timer timer : state.timers()) {
            if (!cancelled.getAsBoolean() && notedTimer(timer, machine, codec)) {
                timers.add(timer);
            }
        }
        for (ManagedState.Effect effect : state.effects()) {
            if (!cancelled.getAsBoolean() && noted(effect.value(), whyNot(effect, machine, codec))) {
                effects.add(effect);
            }
        }
        for (ManagedState.Key key : state.keys()) {
            if (!cancelled.getAsBoolean() && notedReply(key, codec)) {
                keys.add(key);
            }
        }
        return this;
    }

    private boolean noted(Encoded value, @Nullable String error) {
        if (error != null && example.isEmpty()) {
            example = Printable.error("a " + value.manifest() + ": " + error, 2 * ERROR_CHARS_MAX);
        }
        return error != null;
    }

    /** The application's value in a reply, if it has one. */
    public static @Nullable Encoded valueOf(Reply reply) {
        if (reply instanceof Reply.Replied replied) {
            return replied.isVoid() ? null : replied.value();
        }
        return reply instanceof Reply.Declined declined ? declined.value() : null;
    }

    /** Says why a release cannot fire a timer, as a clause; null if it can. Runs the application's constructors. */
    public static @Nullable String whyNot(ManagedState.Timer timer, StateMachine<?> machine, Codec codec) {
        return whyNot(timer.command(), codec, machine.commands(), "it has no fold");
    }

    /**
     * Says why a release cannot deliver an effect, as a clause; null if it can. Runs the application's constructors.
     */
    public static @Nullable String whyNot(ManagedState.Effect effect, StateMachine<?> machine, Codec codec) {
        return whyNot(effect.value(), codec, machine.options().effects(), "it is not declared as an effect");
    }

    /** Says why a release's feed cannot pass an event to its consumers, as a clause; null if it can. */
    public static @Nullable String whyNotEvent(Encoded event, StateMachine<?> machine, Codec codec) {
        MachineOptions.Publishing feed = machine.options().publishing();
        Class<?> type = feed == null ? Object.class : feed.type();
        return whyNot(() -> BareNumbers.as(codec.decode(event), type), List.of(type), "it is not of the feed's type");
    }

    /** Says why a release cannot decode a value, as a clause; null if it can. */
    public static @Nullable String whyNot(Encoded value, Codec codec) {
        return whyNot(value, codec, List.of(Object.class), "");
    }

    private static @Nullable String whyNot(Encoded encoded, Codec codec, Iterable<Class<?>> types, String otherType) {
        return whyNot(() -> codec.decode(encoded), types, otherType);
    }

    private static @Nullable String whyNot(Supplier<Object> decoding, Iterable<Class<?>> types, String otherType) {
        try {
            Object value = decoding.get();
            for (Class<?> type : types) {
                if (type.isInstance(value)) {
                    return null;
                }
            }
            return otherType;
        } catch (Throwable any) {
            Throwable thrown = ApplicationErrors.caught(any);
            return Printable.error(FoldFailed.describe(thrown), ERROR_CHARS_MAX);
        }
    }

    /** Whether the check has met an unreadable value, even if that has left its row since. */
    public boolean hasFoundAny() {
        return !example.isEmpty();
    }

    /** The index of the state that was checked. */
    long index() {
        return index;
    }

    /** Counts those that the tables still hold. */
    public Counts in(AppliedState<?> state) {
        long retained = events == null ? 0 : events.countIn(Objects.requireNonNull(state.feed()));
        ManagedTables tables = state.managed();
        RowTable table = state.table();
        if (table == null || !tables.areRows()) {
            return listedIn(tables, retained);
        }
        if (tables.isEmpty()) {
            List.of(timers, effects, keys).forEach(List::clear);
        }
        // What was listed before the values became rows counts until they have been checked again.
        return new Counts(
                Math.min(tables.timers.count(), timers.size() + timerRows.countIn(table)),
                Math.min(tables.effects.count(), effects.size() + effectRows.countIn(table)),
                Math.min(tables.keys.count(), keys.size() + keyRows.countIn(table)),
                retained,
                example);
    }

    private Counts listedIn(ManagedTables tables, long retainedEvents) {
        timers.removeIf(timer -> {
            ManagedState.Timer current = tables.timers.get(timer.key());
            return current == null || !current.command().equals(timer.command());
        });
        keys.removeIf(key -> !key.equals(tables.keys.get(key.key())));
        if (!effects.isEmpty()) {
            Set<UUID> pending = new HashSet<>();
            tables.effects.copy().forEach(effect -> pending.add(effect.id()));
            effects.removeIf(effect -> !pending.contains(effect.id()));
        }
        return new Counts(timers.size(), effects.size(), keys.size(), retainedEvents, example);
    }

    @Override
    public String toString() {
        return (timers.size() + effects.size() + keys.size()) + " unreadable at " + index;
    }
}
