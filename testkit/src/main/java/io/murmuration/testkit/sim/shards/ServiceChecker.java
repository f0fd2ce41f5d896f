package io.murmuration.testkit.sim.shards;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.internal.CellKeys;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.RequestOrAnswer;
import io.murmuration.sharding.shard.ShardState;
import io.murmuration.testkit.sim.check.RecordedCallers;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.StateInvariant;
import io.murmuration.testkit.sim.model.States;
import io.murmuration.testkit.sim.node.EntityReads;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimObserver;
import io.murmuration.testkit.sim.shards.TracedService.Asked;
import io.murmuration.testkit.sim.shards.TracedService.Parcel;
import io.murmuration.testkit.sim.shards.TracedService.Traced;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the histories of the shards: while they grow, and against each other at the end. Not thread-safe. */
final class ServiceChecker implements SimObserver {
    private final ServiceSimulation simulation;
    private final SimEngine engine;
    private final ServiceRun run;

    /** By shard: the longest history that a replica has applied, and the one that a caller has seen. */
    private final History[] longest;

    private final History[] seen;

    /** The first state that each history has led to. */
    private final Map<History, Object> states = new HashMap<>();

    /** The ids of the commands that any history has committed. */
    private final Set<Long> everApplied = new HashSet<>();

    /** The groups that an operator has recovered, restored or rolled back, so that they may have lost commands. */
    private final Set<Integer> rewritten = new HashSet<>();

    /** Those of the shards that were rewritten without the others. */
    private final Set<Integer> inconsistent = new HashSet<>();

    private final Map<SimNode, Peer> lostDisks = new HashMap<>();
    private final SchemaSteps steps = new SchemaSteps();
    private final SourceChecker sources = new SourceChecker();
    private SimObserver listener = new SimObserver() {};
    private long rewrittenAt = Long.MAX_VALUE;
    private long rewrittenAloneAt = Long.MAX_VALUE;
    private long leaders;

    ServiceChecker(ServiceSimulation simulation, ServiceRun run) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.run = run;
        this.longest = new History[run.service().shards()];
        Arrays.fill(longest, History.EMPTY);
        this.seen = longest.clone();
    }

    /** An operator gives up some of a group's history, alone or with a consistent cut of all shards. */
    void rewrites(int shard, boolean alone) {
        rewritten.add(shard);
        rewrittenAt = Math.min(rewrittenAt, engine.now());
        rewrittenAloneAt = alone ? Math.min(rewrittenAloneAt, engine.now()) : rewrittenAloneAt;
        // An old copy of the map may create any shard again.
        (shard < 0 ? simulation.groups() : List.of(simulation.groups().get(shard + 1)))
                .forEach(group -> group.checkBy(this));
        if (alone && shard >= 0) {
            inconsistent.add(shard);
        }
    }

    /** Whether any group was by this time. */
    boolean wasRewritten(long time) {
        return rewrittenAt <= time;
    }

    /** Whether any group was by this time, without the others. */
    boolean wasRewrittenAlone(long time) {
        return rewrittenAloneAt <= time;
    }

    boolean isInconsistent(int shard) {
        return inconsistent.contains(shard);
    }

    /** Passes on the end of each step, also after a rewrite. */
    void alsoNotify(SimObserver other) {
        listener = other;
    }

    boolean isRewritten(int shard) {
        return rewritten.contains(shard);
    }

    /** A node has lost its disk, whose replicas only an operator may replace if that is manual. */
    void wiped(SimProcess process) {
        for (SimNode node : process.host.nodes()) {
            if (!simulation.settings("").repairs() && node.self() != null) {
                lostDisks.put(node, node.self());
            }
        }
    }

    /** An operator replaces a node's lost replicas. */
    void replaces(SimProcess process) {
        process.host.nodes().forEach(lostDisks::remove);
    }

    @Override
    public void inForce(SimNode node, Members members) {
        for (Peer learner : members.learners()) {
            Peer lost = lostDisks.get(
                    simulation.process(learner.node()).host.nodes().get(node.place()));
            if (lost != null && members.voters().contains(lost) && !lost.equals(learner) && !hasForked()) {
                throw Invariant.NAMESAKE_KEEPS_REPLICAS.violatedBy(
                        node.label() + " replaces " + lost + ", although murmuration.replace-lost is manual.");
            }
        }
    }

    long leaders() {
        return leaders;
    }

    @Override
    public boolean hasForked() {
        return !rewritten.isEmpty();
    }

    @Override
    public void leads(SimNode node, EntryId last) {
        sources.leads(node, last);
    }

    @Override
    public void committed(SimNode node, List<Entry> entries) {
        if (node.place() > 0) {
            entries.forEach(entry -> sources.committed(node, entry, hasForked()));
        }
    }

    @Override
    public void won(SimNode node, long term) {
        leaders++;
    }

    @Override
    public void halts(SimNode node, Halt halt) {
        engine.trace(node.label() + " halts: " + halt);
        // An old copy of the map may create a shard again on nodes that it has left.
        if (!isRewritten(node.place() - 1) && !(isRewritten(-1) && halt instanceof Halt.Duplicate)) {
            throw Invariant.NO_FALSE_ALARM.violatedBy(node.label() + " halted: " + halt);
        }
    }

    @Override
    public void folded(SimNode node, Command<?> command, Meta meta, Object before, Applied<?, ?> result) {
        if (result.state() instanceof ShardState<?> state) {
            engine.checked(() -> RecordedCallers.require(command instanceof Asked asked ? asked.caller() : null, meta));
            engine.checked(() -> applied(node, (Traced) ((ShardState<?>) before).content(), (Traced) state.content()));
        }
    }

    @Override
    public void stepped(SimNode node) {
        steps.stepped(node, this::stateAfter);
        listener.stepped(node);
    }

    private @Nullable Object stateAfter(History history) {
        return history.length == 0 ? run.service().machine().initial() : states.get(history);
    }

    private void applied(SimNode node, Traced before, Traced state) {
        if (stateAfter(before.history()) instanceof EntityState<?> last) {
            if (!States.contents(last, CellKeys::holdsValue).equals(States.contents(before, CellKeys::holdsValue))) {
                throw Invariant.SAME_STATE.violatedBy("A command was folded into " + before.content() + " after "
                        + before.history() + ", but the last of these has left " + last + ".");
            }
            if (before.history().equals(state.history())) {
                return; // The indices may have changed since the last command.
            }
        }
        int shard = node.place() - 1;
        History history = state.history();
        Object first = states.putIfAbsent(history, state.content());
        if (first != null) {
            if (!first.equals(state.content())) {
                throw Invariant.SAME_STATE.violatedBy(node.label() + " has the state " + state.content() + " after "
                        + history + ", but another replica had " + first + ".");
            }
            return;
        }
        // A recovery applies the survivor's last entries unobserved.
        for (History at = history; at.previous != null; at = at.previous) {
            everApplied.add(at.command instanceof Asked asked ? asked.id() : idOf(at.command));
            if (states.containsKey(at.previous)) {
                break;
            }
        }
        requireOneHistory(shard, history, node.label() + " has applied");
        if (history.fold != null && before.history().equals(history.previous)) {
            history.fold.compareWithModel(before.content(), state.content());
        }
        run.always().forEach(law -> require(law, state.content(), "after " + history.command + " on " + node.label()));
        history.sent.forEach(parcel -> encodes(parcel.command(), codec -> codec.encodeForLog(parcel.command())));
    }

    private static long idOf(@Nullable Command<?> command) {
        return command instanceof Parcel parcel ? parcel.id() : 0;
    }

    private void requireOneHistory(int shard, History history, String who) {
        History known = longest[shard];
        boolean longer = history.length > known.length;
        if (!isRewritten(shard) && !(longer ? history.startsWith(known) : known.startsWith(history))) {
            throw Invariant.ONE_HISTORY.violatedBy(who + " " + history + ", but the shard's history is " + known + ".");
        }
        longest[shard] = longer ? history : known;
    }

    /** The history that every later call on the shard must see. */
    History seen(int shard) {
        return seen[shard];
    }

    /** A call that began after {@code floor} was seen has been answered. */
    void answered(int shard, History floor, History history, String call) {
        requireOneHistory(shard, history, call + " saw");
        if (!isRewritten(shard) && history.length < floor.length) {
            throw Invariant.REAL_TIME.violatedBy(call + " saw " + history + " after another call saw " + floor + ".");
        }
        seen[shard] = history.length > seen[shard].length ? history : seen[shard];
    }

    /** Compares what a table of entities has answered with the state that its history has led to. */
    void read(@Nullable Query<?> query, TracedService.Answer answer) {
        Object last = stateAfter(answer.history());
        if (last != null) {
            requireModeled(answer.reply(), Stream.of(last));
        }
        if (steps.after(answer.history()).stream()
                .map(later ->
                        query == null ? later : EntityReads.answer(run.service().machine(), later, query))
                .anyMatch(expected -> expected.equals(answer.reply()))) {
            return;
        }
        Object state = states.get(answer.history());
        if (state != null && query != null) {
            EntityReads.requireAnswer(run.service().machine(), query, state, answer.reply());
        } else if (state instanceof EntityState<?> && !state.equals(answer.reply())) {
            throw Invariant.TRUE_READ.violatedBy(
                    "A read saw " + answer.reply() + " after " + answer.history() + " instead of " + state + ".");
        }
    }

    /** A page was read after these histories had been seen. A rewritten shard may have had any state. */
    void paged(TracedService.Browse browse, TracedService.Browsed browsed, List<History> floors) {
        if (!hasForked()) {
            List<List<Object>> candidates = statesSince(floors);
            PageChecker.require(browse.source(), browse.range(), browsed.page(), candidates);
            requireModeled(browsed.reply(), candidates.stream().flatMap(List::stream));
        }
    }

    /** The same for a count. */
    void counted(TracedService.Browse browse, RowCount count, List<History> floors) {
        if (!hasForked()) {
            PageChecker.require(browse.source(), browse.range(), count, statesSince(floors));
        }
    }

    private static void requireModeled(@Nullable Object reply, Stream<Object> candidates) {
        if (reply instanceof EntityReads.Modeled modeled && candidates.noneMatch(modeled::isTrueOf)) {
            throw Invariant.TRUE_READ.violatedBy("No state that the call may have read gives " + reply + ".");
        }
    }

    /** Whether a shard may have refused a page, as it does while an index is being built. */
    boolean mayRefuse(TracedService.Browse browse, List<History> floors) {
        Collection<Object> candidates = hasForked()
                ? Stream.concat(states.values().stream(), steps.all()).toList()
                : statesSince(floors).stream().flatMap(List::stream).toList();
        return candidates.stream()
                .anyMatch(state -> PageChecker.entries(browse.source(), browse.range(), state)
                        .isEmpty());
    }

    private List<List<Object>> statesSince(List<History> floors) {
        List<List<Object>> candidates = new ArrayList<>();
        for (int shard = 0; shard < longest.length; shard++) {
            List<Object> ofShard = new ArrayList<>();
            for (History at = longest[shard]; at != null && at.length >= floors.get(shard).length; at = at.previous) {
                ofShard.add(Objects.requireNonNull(stateAfter(at)));
                ofShard.addAll(steps.after(at));
            }
            candidates.add(ofShard);
        }
        return candidates;
    }

    /** {@link #seen(int)} of each shard. */
    List<History> seen() {
        return List.of(seen);
    }

    boolean hasAppliedNothing() {
        return everApplied.isEmpty();
    }

    boolean wasEverApplied(long id) {
        return everApplied.contains(id);
    }

    void encodes(Object value, Consumer<Codec> encoding) {
        Codec codec = run.codec();
        try {
            if (codec != null) {
                encoding.accept(codec);
            }
        } catch (Codec.CodecException refused) {
            throw Invariant.ENCODING.violatedBy(value + " was rejected by the codec. " + refused.getMessage());
        }
    }

    /** The commands that these histories have sent, that their targets lack, and that no recovery has lost. */
    List<Parcel> undelivered(List<Traced> shards) {
        Set<Long> applied = new HashSet<>();
        shards.forEach(shard -> shard.history().steps().forEach(step -> applied.add(idOf(step.command))));
        return shards.stream()
                .flatMap(shard -> shard.history().steps().stream())
                .flatMap(step -> step.sent.stream())
                .filter(parcel -> !applied.contains(parcel.id()))
                .filter(parcel -> !(inconsistent.contains(parcel.shard()) && everApplied.contains(parcel.id())))
                .toList();
    }

    /** Checks the last states, once no sent command is pending. */
    void requireConsistent(List<Traced> shards) {
        Map<Long, Integer> senders = new HashMap<>();
        for (int shard = 0; shard < shards.size(); shard++) {
            for (History step : shards.get(shard).history().steps()) {
                for (Parcel parcel : step.sent) {
                    senders.put(parcel.id(), shard);
                }
            }
        }
        for (int shard = 0; shard < shards.size(); shard++) {
            requireOnce(shard, shards.get(shard).history(), senders);
        }
        List<Object> contents = new ArrayList<>();
        shards.forEach(shard -> contents.add(shard.content()));
        contents.forEach(this::requireSnapshot);
        if (inconsistent.isEmpty() || isConsistentCut(shards)) {
            shards.forEach(ServiceChecker::requireAnswered);
            run.atEnd().forEach(law -> require(law, List.copyOf(contents), "at the end"));
        }
    }

    /** An answer that the shard has kept as a timer may still wait for an operator. */
    private static void requireAnswered(Traced shard) {
        Object state = shard.content();
        Set<UUID> kept = new HashSet<>();
        for (History step : shard.history().steps()) {
            for (Action action : Objects.requireNonNull(step.fold).result().actions()) {
                if (action instanceof Action.Schedule timer && timer.command() instanceof RequestOrAnswer<?> answer) {
                    kept.add(answer.id());
                }
            }
        }
        if (state instanceof EntityState<?> entities
                && !kept.containsAll(RequestOrAnswer.awaitedIn((Cells) entities.table()))) {
            throw Invariant.ANSWER_ONCE.violatedBy(
                    "All commands are delivered, but a request in " + state + " has no answer.");
        }
    }

    /** Whether the shards have applied exactly the commands that they have sent, in order, as in a whole backup. */
    private static boolean isConsistentCut(List<Traced> shards) {
        record Queue(int sender, String effectKey, int target) {}
        Map<Long, Queue> queues = new HashMap<>();
        Map<Queue, List<Long>> sent = new HashMap<>();
        for (int shard = 0; shard < shards.size(); shard++) {
            for (History step : shards.get(shard).history().steps()) {
                for (Parcel parcel : step.sent) {
                    Queue queue = new Queue(shard, parcel.effectKey(), parcel.shard());
                    queues.put(parcel.id(), queue);
                    sent.computeIfAbsent(queue, first -> new ArrayList<>()).add(parcel.id());
                }
            }
        }
        Map<@Nullable Queue, List<Long>> applied = new HashMap<>();
        for (Traced shard : shards) {
            for (History step : shard.history().steps()) {
                if (step.command instanceof Parcel parcel) {
                    applied.computeIfAbsent(queues.get(parcel.id()), first -> new ArrayList<>())
                            .add(parcel.id());
                }
            }
        }
        return applied.equals(sent);
    }

    private void requireSnapshot(Object state) {
        encodes(state, codec -> codec.encodeState(EntityState.withoutTable(state), Integer.MAX_VALUE));
        if (state instanceof EntityState<?> entities) {
            ((Cells) entities.table()).scan(new byte[0], CellKeys.end(), false, cell -> {
                if (CellKeys.holdsValue(cell.key())) {
                    encodes(cell.value(), codec -> codec.encodeEntity(cell.value()));
                }
                return true;
            });
        }
    }

    private void requireOnce(int shard, History history, Map<Long, Integer> senders) {
        Set<Long> applied = new HashSet<>();
        Map<String, Parcel> lastByKey = new HashMap<>();
        for (History step : history.steps()) {
            if (step.command instanceof Parcel parcel) {
                Integer sender = senders.get(parcel.id());
                String what = "Shard " + shard + " applied " + parcel.command() + " at index " + step.index;
                if (!applied.add(parcel.id()) || parcel.shard() != shard) {
                    throw Invariant.SENT_ONCE.violatedBy(what + " a second time, or on the wrong shard.");
                }
                if (sender == null && inconsistent.isEmpty()) {
                    throw Invariant.SENT_ONCE.violatedBy(what + ", but no shard's history has sent it.");
                }
                Parcel before = lastByKey.put(sender + " " + parcel.effectKey(), parcel);
                if (before != null && inconsistent.isEmpty() && before.position() > parcel.position()) {
                    throw Invariant.SENT_ONCE.violatedBy(what + ", after the later " + before.command() + ".");
                }
            }
        }
    }

    private static void require(StateInvariant law, Object state, String when) {
        String failure;
        try {
            failure = law.holds().test(state) ? null : "is not true";
        } catch (RuntimeException | AssertionError thrown) {
            failure = "threw " + thrown;
        }
        if (failure != null) {
            throw Invariant.LAW.violatedBy("\"" + law.what() + "\" " + failure + " " + when + ": " + state + ".");
        }
    }
}
