package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.EntityStore;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.feed.FeedTable;
import io.murmuration.core.apply.result.ResultOrigins;
import io.murmuration.core.apply.result.ResultReader;
import io.murmuration.core.apply.rows.ManagedRows;
import io.murmuration.core.apply.rows.RowKeys;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.MachineRpc.OutcomeHash;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.FoldRules;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.PendingUpgrade;
import io.murmuration.machine.spi.StateWrapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a {@link Machine}. At a given index, it is the same on every node. Only an
 * {@link EntryApplier} advances it. Not thread-safe; on the hot path.
 */
public final class AppliedState<S> {
    private final Blueprint<S> blueprint;
    private final OutcomeChain chain;
    private final WatchHistory history;
    private final EntityStore store = new EntityStore(null);
    private final ManagedRows rows = new ManagedRows(store);
    private final @Nullable FeedRows feed;
    private final KeptChanges kept = new KeptChanges(this);
    private final Expiry expiry = new Expiry(this);
    private final EntryCounts counts = new EntryCounts();
    private final List<KeySample> samples = new ArrayList<>(0);
    private final Evaluator<S> evaluator;
    private final EntryApplier applier;
    private final @Nullable ReplicaSchema schema;
    private final ResultOrigins origins;

    private S state;

    /** The version of the store that a state of entities wraps, which is outdated within an entry. Otherwise null. */
    private @Nullable RowTable wrapped;

    private EntryId applied = EntryId.NONE;
    private LogTime time = LogTime.START;
    private Members members;
    private ReplayRules rules;
    private FoldRules foldRules = FoldRules.LATEST;
    private Sessions sessions;
    private ManagedTables managed = new ManagedTables(ManagedState.EMPTY, rows);
    private @Nullable ResultTracker results;
    private boolean wantsSnapshot;
    private Consumer<Change> received = change -> {};
    private long replaysUntil;
    private boolean acceptsAnySchema;
    private boolean mayHaveOldForm;

    /** The initial state, at index 0. */
    public AppliedState(Blueprint<S> blueprint, Members base, S initial) {
        Codec codec = blueprint.codec();
        MachineSettings settings = blueprint.settings();
        MachineOptions.Publishing publishing = blueprint.machine().options().publishing();
        this.blueprint = blueprint;
        this.chain = new OutcomeChain(blueprint.shape(), blueprint.shapeWithActions(), settings.epochEntries());
        this.history = new WatchHistory(codec, blueprint.id(), settings.watchBytes());
        this.sessions = new Sessions(settings.sessions());
        this.feed = publishing == null || !blueprint.stored()
                ? null
                : new FeedRows(new FeedTable(store), publishing, Partitions.of(blueprint.machine()));
        this.origins = new ResultOrigins(codec);
        this.evaluator = new Evaluator<>(blueprint, this);
        this.applier = new EntryApplier(this, codec::contents);
        this.schema = EntityState.in(initial) == null ? null : new ReplicaSchema(blueprint.machine(), codec, store);
        store.replace(feed == null ? null : RowTable.empty(codec));
        replaceState(RowTable.encoding(initial, codec));
        configure(base);
    }

    /**
     * Applies the next committed entry. Unless it has a result, its command is evaluated, or this node has done that as
     * the leader.
     *
     * @param answers collects the replies, or null if another node sends them
     * @throws FoldFailed if the entry cannot be applied
     * @throws TableFailed if a row cannot be read from the disk. The entry may then be applied in part
     */
    public void fold(Entry entry, @Nullable ReplyBatcher answers) {
        PreparedEntry next = PreparedEntry.of(entry, this);
        if (!samples.isEmpty()) {
            samples.removeIf(sample -> !sample.add(next));
        }
        Change known = kept.take(entry.id());
        if (storesUnmarkedValues(next)) {
            origins.stored(next.index(), ResultOrigins.UNKNOWN);
        }
        if (entry.payload() instanceof Payload.Evaluated logged) {
            applyResult(next, logged, known, answers);
        } else if (next.command() == null) {
            applier.apply(next, null, answers);
        } else if (logsResults()) {
            throw Diverged.aboutCommand(blueprint.group(), next.index());
        } else if (known == null) {
            applier.apply(next, evaluate(next), answers);
        } else {
            evaluator.showToObservers(known);
            applier.apply(next, known, answers);
        }
        if (entry.index() == replaysUntil && logsResults()) {
            SchemaEntries.requireReadable(this, entry.index());
        }
    }

    /** A command without a logged result does, and the result of an effect that is set aside as a timer. */
    private static boolean storesUnmarkedValues(PreparedEntry next) {
        return !(next.entry().payload() instanceof Payload.Evaluated)
                && (next.command() != null || (next.hold() != null && next.effect() != null));
    }

    /** No read is served before this index, so only the data that remains there must fit this release. */
    void replayUntil(long index) {
        replaysUntil = index;
    }

    /** For an offline replay of logged results, which reads no value and so can misread none. */
    public void acceptAnySchema() {
        acceptsAnySchema = true;
    }

    boolean acceptsAnySchema() {
        return acceptsAnySchema;
    }

    /** Whether the state may hold data that this release would misread, which the end of the replay shows. */
    boolean defersSchemaCheck() {
        return applied.index() < replaysUntil && schema != null && logsResults() && !schema.isCurrent();
    }

    /** The leader's own change is known, and needs no check against its release. */
    private void applyResult(
            PreparedEntry next, Payload.Evaluated logged, @Nullable Change known, @Nullable ReplyBatcher answers) {
        ResultReader reader = known == null ? new ResultReader(logged.result(), next, this) : null;
        Change change = known != null ? known : Objects.requireNonNull(reader).read();
        origins.stored(next.index(), reader == null ? ResultOrigins.markOf(blueprint.codec()) : reader.release());
        evaluator.showLoggedToObservers(change);
        applier.apply(next, change, answers);
        if (reader != null) {
            SchemaEntries.checkResult(change, reader::replaced, this);
        }
        received.accept(change);
    }

    private Change evaluate(PreparedEntry next) {
        try {
            return evaluator.evaluate(next);
        } catch (FoldFailed failure) {
            throw SchemaEntries.explained(failure, this, next.index());
        }
    }

    /** Whether only the leader folds commands, and logs their results. It first describes the schema. */
    public boolean logsResults() {
        return schema != null && rules.storesSchema() && schema.isStored();
    }

    void begin(long index, LogTime now) {
        sessions.forgetBySize(!rules.evictsRepliesLocally());
        sessions.at(now);
        rows.begin(index);
        managed.keys.at(now.elapsedMillis());
    }

    /** Makes a change's state and edits the current ones, and shows it to watchers. */
    void install(PreparedEntry next, Change change) {
        List<RowTable.Edit> edits = change.edits();
        Change.Decoded decoded = change.decoded();
        for (int at = 0; at < edits.size(); at++) {
            rows.ownedBy(edits.get(at).key());
            if (decoded == null) {
                store.apply(edits.get(at), next.index());
            }
        }
        if (decoded == null) {
            EntityState<?> entities = Objects.requireNonNull(EntityState.in(state));
            replaceState(EntityState.rewrapped(change.state(), entities.with(store.table())));
        } else {
            replaceState(change.state());
            if (wrapped != null && wrapped.holdsLargeWrite()) {
                store.replace(wrapped.withoutWrite());
            }
        }
        if (schema != null) {
            schema.written(edits);
        }
        Optional<String> caller = change.meta().caller();
        history.add(
                next.entry().id(),
                next.time(),
                caller.isEmpty()
                        ? change.command()
                        : SourcedCommand.wrap(new Source.Caller(caller.get()), change.command()),
                change.result().reply());
    }

    /** Performs the actions of the change whose entry was just added to the chain. */
    void perform(Change change) {
        managed.perform(change.actions(), change.meta(), chain, rules, storedFeed());
    }

    /** Each entry also deletes a few expired keys and events. */
    void end(PreparedEntry next) {
        if (managed.keys instanceof RowKeys keys) {
            keys.deleteDropped();
        } else if (rules.storesRows() && wrapped != null && blueprint.stored()) {
            rows.begin(next.index());
            managed.moveTo(rows);
        }
        if (rules.storesHold()) {
            OutcomeEntries.end(managed, next);
            managed.endLateRelease(next.time().clockMillis());
        }
        if (feed != null && schema != null && rules.storesFacts()) {
            // No rollback would bring the events back.
            feed.retainAlsoFor(schema.hasOtherFacts() ? schema.describedFeed() : null);
        }
        FeedRows events = storedFeed();
        if (events != null) {
            events.trim(next.index(), next.time().elapsedMillis());
        }
        rewrap();
        time = next.time();
        applied = next.entry().id();
    }

    void configure(Members next) {
        members = next;
        rules = new ReplayRules(next.featureLevel());
        if (schema != null) {
            schema.storesFacts(rules.storesFacts());
        }
        refreshRules();
    }

    /** Also gives the rules to the current table, which queries read. */
    void refreshRules() {
        foldRules = rules.ofFolds().onReplica(schema == null ? Set.of() : schema.mismatched());
        if (wrapped != null) {
            replaceTable(store.table().under(foldRules));
        }
    }

    /** Refuses the readers of indices that a check of the state at a log index has found to differ from their rows. */
    public void distrust(List<String> indices, long checkedAt) {
        Objects.requireNonNull(schema).found(indices, checkedAt);
        refreshRules();
    }

    /** Takes over the mismatches that queries or folds have met in this state, or in a speculative one. */
    public void distrustAs(AppliedState<?> read) {
        Set<String> met = read.foldRules.mismatched();
        if (schema != null && !met.isEmpty() && !schema.mismatched().containsAll(met)) {
            distrust(List.copyOf(met), Math.min(applied.index(), read.applied.index()));
        }
    }

    /** Asks for a snapshot after the next entry. */
    public void wantSnapshot() {
        wantsSnapshot = true;
    }

    /** Returns true once after an entry has asked for a snapshot. */
    boolean takeSnapshotRequest() {
        boolean wanted = wantsSnapshot;
        wantsSnapshot = false;
        return wanted;
    }

    /** Null for a plain state. */
    public @Nullable ReplicaSchema schema() {
        return schema;
    }

    /**
     * Replaces the state with a snapshot's.
     *
     * @throws FoldFailed if this release lacks its machine version, or would misread it
     */
    public void restore(Image<?> image) {
        MachineVersions.requireImplemented(
                blueprint.group(),
                image.last().index(),
                blueprint.machine().options(),
                image.managed().version());
        if (feed != null) {
            feed.restored();
            store.replace(image.feed() != null ? image.feed() : RowTable.empty(blueprint.codec()));
        }
        replaceState(RowTable.encoding(image.state(), blueprint.codec()));
        mayHaveOldForm = schema == null
                && contentOf(state).getClass()
                        != contentOf(blueprint.machine().initial()).getClass();
        applied = image.last();
        kept.take(applied);
        samples.clear();
        time = image.time();
        if (schema != null) {
            schema.restored(applied.index(), image.managed().version());
            if (blueprint.stored()) {
                SchemaEntries.requireReadable(this, applied.index());
            }
        }
        configure(image.members());
        chain.restore(image.shape(), image.chain());
        history.restart(applied.index());
        rows.restored();
        managed = new ManagedTables(image.managed(), rows);
        history.version(managed.version);
        Sessions.Bounds bounds = blueprint.settings().sessions();
        sessions = new Sessions(bounds, image.sessions(), image.time().elapsedMillis());
        if (results != null) {
            results.restored();
        }
    }

    public Image<S> image() {
        return new Image<>(
                applied,
                members,
                time,
                chain.shape(),
                chain.value(),
                sessions.table(),
                state(),
                managed.copy(),
                feedTable());
    }

    public S state() {
        rewrap();
        return state;
    }

    /** The state for a fold. */
    @SuppressWarnings("ReferenceEquality") // the rules are derived once for each configuration
    S stateUnder(FoldRules wanted) {
        if (wrapped != null && store.table().rules() != wanted) {
            store.replace(store.table().under(wanted));
        }
        return state();
    }

    private void rewrap() {
        if (wrapped != null && wrapped != store.table()) {
            wrapped = store.table();
            state = wrapped.placedIn(state);
        }
    }

    /** Replaces the application's state, and the entity store with any that it wraps. */
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // it is a state of this group, and may be the same one
    public void replaceState(Object next) {
        mayHaveOldForm = mayHaveOldForm && contentOf(next) == contentOf(state);
        state = (S) next;
        wrapped = RowTable.of(next);
        if (wrapped != null) {
            store.replace(wrapped);
        }
    }

    private static Object contentOf(Object state) {
        return state instanceof StateWrapper<?> wrapper ? contentOf(wrapper.content()) : state;
    }

    /**
     * Whether a plain state is still that of a snapshot, and has another class than the initial state. A release that
     * restructures the state converts it in a fold, so other members may hold the same data in the new class.
     */
    public boolean mayHaveOldForm() {
        return mayHaveOldForm;
    }

    /** The current version of the entity store, or null for a plain state without a feed. */
    public @Nullable RowTable table() {
        return store.exists() ? store.table() : null;
    }

    /** Like {@link #table}, but null for entities. */
    public @Nullable RowTable feedTable() {
        return wrapped == null ? table() : null;
    }

    /** Replaces the entity store with an equal one. */
    public void replaceTable(RowTable equal) {
        store.replace(equal);
        rewrap();
    }

    /** Frees the changes to entities that a snapshot has written to the disk. */
    public void trimTable() {
        if (store.exists()) {
            replaceTable(store.table().trimmed());
        }
    }

    public @Nullable FeedRows feed() {
        return feed;
    }

    /** Like {@link #feed}, but also one that only the leader's release declares. */
    public @Nullable FeedRows storedFeed() {
        return feed == null && schema != null && blueprint.stored() ? schema.describedFeed() : feed;
    }

    /** The highest machine version whose command has been applied. */
    public int upgradedVersion() {
        PendingUpgrade upgrade = schema == null ? null : schema.upgrade();
        return upgrade == null ? managed.version : upgrade.from();
    }

    public EntryId applied() {
        return applied;
    }

    public LogTime time() {
        return time;
    }

    public Members members() {
        return members;
    }

    long chain() {
        return chain.value();
    }

    /** The hash that members compare, or null if part of the chain was computed under another reply shape. */
    @Nullable
    OutcomeHash hash() {
        return chain.shape() == OutcomeChain.MIXED
                ? null
                : new OutcomeHash(applied.index(), chain.shape(), chain.value());
    }

    /** Sets what sees each result after it is applied. Its values are in the form of the release that has logged it. */
    public void onResult(Consumer<Change> listener) {
        received = listener;
    }

    public ResultOrigins origins() {
        return origins;
    }

    void track(ResultTracker tracker) {
        results = tracker;
    }

    /** Null unless this is the state of a replica with a journal. */
    public @Nullable ResultTracker results() {
        return results;
    }

    /** Whether a check of the replay has not ended, so that nothing of the state may leave the replica. */
    boolean isUnchecked() {
        return (results != null && results.isChecking()) || defersSchemaCheck();
    }

    public Sessions sessions() {
        return sessions;
    }

    /** Evicts cached replies on this node alone, unless their size still decides which commands are applied. */
    public void evictReplies(long bytesMax) {
        if (rules.evictsRepliesLocally()) {
            sessions.evictReplies(bytesMax);
        }
    }

    WatchHistory history() {
        return history;
    }

    public ManagedTables managed() {
        return managed;
    }

    public ManagedRows rows() {
        return rows;
    }

    public ReplayRules rules() {
        return rules;
    }

    FoldRules foldRules() {
        return foldRules;
    }

    public Blueprint<S> blueprint() {
        return blueprint;
    }

    public Evaluator<S> evaluator() {
        return evaluator;
    }

    OutcomeChain outcomes() {
        return chain;
    }

    public EntryCounts counts() {
        return counts;
    }

    /** The samples that operators are taking on this replica. A read may add and remove them. */
    public List<KeySample> samples() {
        return samples;
    }

    public Expiry expiry() {
        return expiry;
    }

    public KeptChanges kept() {
        return kept;
    }
}
