package io.murmuration.testkit.sim.feed;

import io.murmuration.GroupClient;
import io.murmuration.actor.feed.ClientFeed;
import io.murmuration.actor.feed.ProjectionAdmin;
import io.murmuration.actor.feed.ProjectionRunner;
import io.murmuration.actor.feed.ProjectionSpec;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.feed.ProjectionNotes.Standing;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.core.apply.feed.Projections;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.internal.FeedAccess;
import io.murmuration.testkit.sim.engine.EngineGroup;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.helpers.NOPLogger;

/**
 * Runs two projections of {@link Tallies} on every process, and rebuilds them now and then. One starts from the state.
 * The other needs all events, so the retention may stop it, and it is resumed after a restore. It does nothing for any
 * other machine.
 */
public final class SimProjections {
    private static final String STATE = "state";
    private static final String EVENTS = "events";
    private static final int RECOVERY_TICKS = 200;

    private final SimEngine engine;
    private final List<? extends EngineGroup> shards;
    private final Function<SimNode, @Nullable GroupClient> clients;
    private final BooleanSupplier rewritten;
    private final long tick;
    private final Map<String, List<TallyTable>> tables = new LinkedHashMap<>();
    private final Map<SimNode, Started> started = new LinkedHashMap<>();
    private boolean running;
    private boolean forgot;
    private int starts;
    private String reported = "";

    private record Started(long process, FeedAccess access, List<ProjectionRunner<?>> runners) {}

    /**
     * Prepares the projections.
     *
     * @param clients returns the client of a node's process, or null if it has none now
     * @param rewritten whether committed entries may have been lost
     */
    public SimProjections(
            SimEngine engine,
            List<? extends EngineGroup> shards,
            Function<SimNode, @Nullable GroupClient> clients,
            BooleanSupplier rewritten) {
        this.engine = engine;
        this.shards = shards;
        this.clients = clients;
        this.rewritten = rewritten;
        this.tick = engine.profile().timeout / 2;
    }

    private SimRandom random() {
        return engine.random("projections");
    }

    /** Starts the projections, or after {@link #demand} starts them again on the same database. */
    public void begin() {
        if (running) {
            return;
        }
        started.clear();
        MachineOptions.Publishing feed =
                shards.get(0).group().machine().options().publishing();
        if (feed == null || !feed.type().equals(Tallies.Changed.class)) {
            return;
        }
        running = true;
        for (String name : random().chance(0.3) ? List.of(STATE, EVENTS) : List.of(STATE)) {
            tables.putIfAbsent(
                    name,
                    shards.stream()
                            .map(shard -> new TallyTable(engine, random(), shard::projects))
                            .toList());
        }
        engine.later(random().around(4 * tick), "", this::look);
    }

    private void look() {
        if (!running) {
            return;
        }
        started.entrySet()
                .removeIf(each -> !each.getKey().up()
                        || each.getKey().host().process() != each.getValue().process()
                        || each.getValue().access().isStopped());
        for (SimNode node : shards.get(0).nodes()) {
            GroupClient client = started.containsKey(node) ? null : clients.apply(node);
            if (client != null) {
                start(node, ClientFeed.of(client, Tallies.Changed.class));
            }
        }
        if (!started.isEmpty()) {
            operate(new ProjectionAdmin(
                    random().pick(List.copyOf(started.values())).access(), Duration.ofNanos(4 * tick)));
        }
        engine.later(2 * tick, "", this::look);
    }

    private void start(SimNode node, ClientFeed<Tallies.Changed> feed) {
        List<ProjectionRunner<?>> runners = new ArrayList<>();
        Executor threads = task -> engine.later(
                node,
                ActorKind.CALLER,
                random().around(!engine.isCalm() && random().chance(0.01) ? 4 * tick : tick / 25),
                "",
                task);
        tables.forEach((name, targets) -> {
            var spec = new ProjectionSpec<>(
                    name,
                    feed,
                    "p" + ++starts,
                    name.equals(STATE) ? null : FeedOffset.START,
                    true,
                    targets::get,
                    tables::containsKey,
                    threads,
                    tick,
                    NOPLogger.NOP_LOGGER);
            IntStream.range(0, shards.size()).forEach(shard -> runners.add(new ProjectionRunner<>(spec, shard)));
        });
        started.put(node, new Started(node.host().process(), feed.access(), runners));
        runners.forEach(ProjectionRunner::tick);
    }

    private void operate(ProjectionAdmin admin) {
        int shard = random().nextInt(shards.size());
        if (!engine.isCalm() && random().chance(0.08)) {
            boolean rebuilds = random().chance(0.8);
            forgot |= !rebuilds;
            var _ = admin.change(
                    rebuilds ? Projections.Change.REBUILD : Projections.Change.FORGET,
                    random().pick(List.copyOf(tables.keySet())),
                    shard);
        }
        admin.view(shard, "")
                .thenAccept(view -> engine.checked(() -> view.projections().forEach(lag -> {
                    inspect(view, shard, lag.projection());
                    followAdvice(admin, shard, lag.projection());
                })));
        admin.access()
                .readFeed(shard, new FeedQuery.ReadEvents(FeedOffset.OLDEST, 0), admin.timeout())
                .thenAccept(page -> engine.checked(
                        () -> table(STATE, shard).requireBetweenEntries(page.after(), "The retention has dropped")));
        if (rewritten.getAsBoolean() && hasOneHistory(shard)) {
            keepIfUndone(admin, shard);
        }
    }

    private TallyTable table(String name, int shard) {
        return Objects.requireNonNull(tables.get(name)).get(shard);
    }

    /** A predecessor that still runs may reset a target that has its own events. */
    private boolean hasOneHistory(int shard) {
        return groupsOf(shard).size() == 1;
    }

    private List<?> groupsOf(int shard) {
        return shards.get(shard).nodes().stream()
                .filter(SimNode::up)
                .map(SimNode::groupId)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    private void keepIfUndone(ProjectionAdmin admin, int shard) {
        TallyTable table = table(STATE, shard);
        String position = table.position();
        FeedOffset offset = TallyTable.offsetIn(position);
        List<?> groups = groupsOf(shard);
        if (offset != null) {
            admin.access()
                    .readFeed(shard, new FeedQuery.ReadEvents(offset, 0), admin.timeout())
                    .thenAccept(page -> {
                        if (page.presence() == FeedQuery.Presence.LOST) {
                            table.keep(
                                    position,
                                    () -> groupsOf(shard).equals(groups) && !isTakenForTrimmed(shard, offset));
                        }
                    });
        }
    }

    /** A group that was put back from copies keeps its id, so it can judge an offset only until it drops that count. */
    private boolean isTakenForTrimmed(int shard, FeedOffset offset) {
        return shards.get(shard).nodes().stream()
                .flatMap(node ->
                        Optional.ofNullable(node.machine())
                                .map(machine -> machine.appliedState().storedFeed())
                                .stream())
                .map(feed -> feed.read(new FeedQuery.ReadEvents(FeedOffset.OLDEST, 0))
                        .after())
                .anyMatch(first -> first.count() > offset.count() && first.history() >>> 32 == offset.history() >>> 32);
    }

    private void inspect(FeedView view, int shard, ProjectionRecord projection) {
        reported = projection.toString();
        TallyTable table = table(projection.name(), shard);
        if (!projection.isBehind(view.end()) && table.furthest() < view.end()) {
            throw Invariant.EVENT_ONCE.violatedBy("A projection with " + table + " is current: " + reported);
        }
        if (rewritten.getAsBoolean()) {
            return;
        }
        boolean refused = projection.notes().refused();
        if (refused && projection.notes().reached().equals(TallyTable.offsetIn(table.position()))) {
            table.keep(table.position(), () -> table.refuses() && !forgot && !rewritten.getAsBoolean());
        }
        boolean mayHaveGap = projection.name().equals(EVENTS) || refused || forgot;
        if (projection.needsOperator() && !(mayHaveGap && projection.notes().standing() == Standing.GAP)) {
            throw Invariant.NO_FALSE_ALARM.violatedBy(
                    "No entry was lost, but a projection reports: " + projection.failure());
        }
    }

    /** Runs a command that the failure names, often late enough for the feed to turn over. It accepts no gap. */
    private void followAdvice(ProjectionAdmin admin, int shard, ProjectionRecord projection) {
        String name = projection.name();
        if (!projection.needsOperator() || projection.isLoading() || !(engine.isCalm() || random().chance(0.2))) {
            return;
        }
        if (name.equals(EVENTS) && projection.notes().standing() == Standing.FORKED) {
            table(name, shard).mayResume = true;
            var _ = admin.resume(name, shard, false);
        } else if (projection.failure().contains("projections rebuild")) {
            var _ = admin.change(Projections.Change.REBUILD, name, shard);
        }
    }

    /** Requires that the projection reaches the state once the faults and the load have ended, and stops it. */
    public void demand() {
        for (int shard = 0; running && shard < shards.size(); shard++) {
            TallyTable table = table(STATE, shard);
            for (int ticks = 0; !statesOf(shard).contains(table.tallies); ticks++) {
                if (ticks == RECOVERY_TICKS) {
                    throw Invariant.EVENT_ONCE.violatedBy("The projection of shard " + shard + " stays at " + table
                            + " instead of " + statesOf(shard) + ". Its last report was " + reported + ".");
                }
                engine.runFor(tick);
            }
        }
        running = false;
        List<CompletableFuture<Boolean>> closing = started.values().stream()
                .flatMap(each -> each.runners().stream())
                .map(runner -> runner.close().toCompletableFuture())
                .toList();
        for (int ticks = 0; ticks < RECOVERY_TICKS && !closing.stream().allMatch(CompletableFuture::isDone); ticks++) {
            engine.runFor(tick);
        }
    }

    private List<Map<String, Tallies.Tally>> statesOf(int shard) {
        return shards.get(shard).nodes().stream()
                .filter(SimNode::leads)
                .map(node -> Tallies.in(
                        node.detached(Objects.requireNonNull(node.machine()).state())))
                .toList();
    }
}
