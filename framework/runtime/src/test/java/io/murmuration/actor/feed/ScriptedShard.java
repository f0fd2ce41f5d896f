package io.murmuration.actor.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.NotAppliedException;
import io.murmuration.core.apply.ReplayRules;
import io.murmuration.core.apply.entities.EntityStore;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.feed.FeedLoader;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.FeedOrigin;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.feed.FeedTable;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.core.apply.feed.StateScan;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.table.Row;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.FeedAccess;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

/** A group with a real feed and real runners, in one thread. An event is a letter, and the state is all of them. */
final class ScriptedShard {
    record Unused() implements Command<Void> {}

    private static final long RETENTION_MILLIS = 10_000;
    private static final MachineOptions OPTIONS = StateMachine.startingFrom("")
            .on(Unused.class, (state, command, meta) -> Applied.of(state))
            .publishing(Unused.class, Duration.ofMillis(RETENTION_MILLIS), 1 << 20)
            .covering(Unused.class)
            .options();
    private static final Codec CODEC = proxy(
            Codec.class,
            (method, given) -> new String(
                    given[0] instanceof EncodedState state ? state.bytes().joined() : ((Encoded) given[0]).bytes(),
                    UTF_8));

    final FeedRows feed;
    final List<ProjectionRunner<?>> runners = new ArrayList<>();
    final Queue<SubstituteLoggingEvent> logged = new ArrayDeque<>();
    final Semaphore largeEntries = new Semaphore(1);
    final List<String> siblings = new ArrayList<>();
    String state = "";
    int shards = 1;
    StateMachine<?> machine;
    int number;
    ScriptedShard firstShard = this;
    int linearizableReads;
    boolean held;

    /** Whether the record cannot be read. */
    boolean recordIsUnreachable;

    private long ticks;

    private UUID id = UUID.randomUUID();
    private final EntityStore store = new EntityStore(RowTable.empty(CODEC));
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Runnable> waits = new ArrayList<>();
    private final Map<String, StateScan> scans = new HashMap<>();
    private final int level;
    private long index;
    private long millis;

    ScriptedShard(int level) {
        this.level = level;
        this.feed = new FeedRows(new FeedTable(store), OPTIONS.publishing());
    }

    static ScriptedShard imported(String state) {
        return built(state, 0);
    }

    static ScriptedShard resharded(String state) {
        return built(state, 1);
    }

    private static ScriptedShard built(String state, long firstCount) {
        ScriptedShard file = new ScriptedShard(FeatureLevel.LATEST);
        file.state = state;
        var _ = new FeedLoader(
                new FeedOffset(firstCount, file.id.getLeastSignificantBits()),
                (key, value) -> file.store.apply(new RowTable.Edit(key, 0, value), 1));
        return file.restored();
    }

    /** The group that a backup of this moment becomes. */
    ScriptedShard restored() {
        ScriptedShard next = new ScriptedShard(level);
        next.store.replace(store.table());
        next.state = state;
        next.shards = shards;
        next.millis = millis;
        next.index = index + 1_000;
        next.feed.fork(id, next.index);
        next.feed.restored();
        return next;
    }

    /** The group that copies of the data directories of this moment become, which keeps its id. */
    ScriptedShard copied() {
        ScriptedShard next = new ScriptedShard(level);
        next.id = id;
        next.store.replace(store.table());
        next.state = state;
        next.millis = millis;
        next.index = index + 1_000;
        return next;
    }

    /** Goes back to a copy, while the runners continue. */
    void putBack(ScriptedShard copy) {
        store.replace(copy.store.table());
        state = copy.state;
        feed.restored();
    }

    void add(Row row) {
        store.apply(new RowTable.Edit(row.key(), 0, row.value()), ++index);
    }

    void publish(String letters) {
        letters.chars().forEach(letter -> publishTogether(Character.toString(letter), 1));
    }

    /** Publishes the letters in one entry, each with this many bytes in its key. */
    void publishTogether(String letters, int keyBytes) {
        state += letters;
        Meta meta = nextEntry();
        for (byte letter : letters.getBytes(UTF_8)) {
            feed.publish("k".repeat(keyBytes), new Encoded(1, "", new byte[] {letter}), meta, new ReplayRules(level));
        }
    }

    /** From level 8, entries share their time. */
    private Meta nextEntry() {
        Instant time = Instant.ofEpochMilli(level < FeatureLevel.BOUNDED_REPLIES ? index : 0);
        return new Meta(++index, 1, time, Duration.ofMillis(millis), id, 0, 0);
    }

    void dropEvents() {
        millis += 2 * RETENTION_MILLIS;
        feed.trim(++index, millis);
    }

    ProjectionRecord record() {
        return feed.view("p", true, millis).projections().get(0).projection();
    }

    boolean isCurrent() {
        return !record().isBehind(feed.end().count());
    }

    /** The node n1 leads, and the node "client" has no replica. */
    void start(String node, FeedOffset start, boolean resets, Target<String> target) {
        var spec = new ProjectionSpec<>(
                "p",
                new ClientFeed<>(access(node), String.class, CODEC),
                UUID.randomUUID().toString(),
                start,
                resets,
                shard -> target,
                siblings::contains,
                tasks::add,
                1,
                new SubstituteLogger("p", logged, false),
                largeEntries);
        runners.add(new ProjectionRunner<>(spec, number));
    }

    /** Kills the first runner, which must be the only one with a worker. */
    void crash() {
        runners.remove(0);
        tasks.clear();
        waits.clear();
    }

    void run(int count) {
        for (int tick = 0; tick < count; tick++) {
            ticks++;
            tasks.addAll(waits);
            waits.clear();
            List.copyOf(runners).forEach(ProjectionRunner::tick);
            drain();
        }
    }

    void drain() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    ProjectionAdmin admin() {
        return new ProjectionAdmin(access("n1"), Duration.ZERO);
    }

    private FeedAccess access(String node) {
        return proxy(FeedAccess.class, (method, given) -> switch (method) {
            case "group" -> "bank";
            case "node" -> node;
            case "shards" -> shards;
            case "machine" -> machine;
            case "options" -> OPTIONS;
            case "leads" -> node.equals("n1");
            case "isRemote" -> node.equals("client");
            case "isStopped" -> false;
            case "nanos" -> ticks;
            case "readFeed" -> {
                linearizableReads++;
                yield soon(() -> (given[0].equals(0) ? firstShard : this).answer(given[1]));
            }
            case "peekFeed" -> node.equals("client") ? null : soon(() -> answer(given[1]));
            case "awaitFeed" -> waitOneTick((FeedQuery.ReadEvents) given[1]);
            case "changeProjection" -> soon(() -> change((String) given[1]));
            case "later" ->
                given[0].equals(0L) && (largeEntries.availablePermits() == 0 ? waits : tasks).add((Runnable) given[1]);
            default -> throw new UnsupportedOperationException(method);
        });
    }

    private CompletableFuture<Object> soon(Supplier<Object> result) {
        return CompletableFuture.supplyAsync(result, tasks::add);
    }

    private CompletableFuture<Object> waitOneTick(FeedQuery.ReadEvents query) {
        CompletableFuture<Object> page = new CompletableFuture<>();
        waits.add(() -> {
            if (query.after().equals(feed.end())) {
                page.completeExceptionally(new TimeoutException());
            } else {
                page.complete(feed.read(query));
            }
        });
        return page;
    }

    private Object change(String text) {
        if (feed.projections().apply(text, ++index, millis, millis, held) instanceof Reply.Declined declined) {
            throw new NotAppliedException.Rejected(declined.reason(), index, null);
        }
        return null;
    }

    private Object answer(Object query) {
        if (query instanceof FeedQuery.ReadEvents events) {
            return events.equals(FeedOrigin.QUERY) ? feed.origin(level) : feed.read(events);
        }
        if (query instanceof FeedQuery.ReadState asked) {
            EncodedState whole = new EncodedState(1, "", Blocks.of(state.getBytes(UTF_8)));
            return scans.computeIfAbsent(asked.scan(), scan -> StateScan.of(whole, feed.end(), scan))
                    .after(asked.token());
        }
        if (recordIsUnreachable) {
            throw new NotAppliedException.NoLeader("The group has no leader.");
        }
        FeedView view = feed.view("p", true, millis);
        return held ? view.held("p") : view;
    }

    private static <T> T proxy(Class<T> type, BiFunction<String, Object[], Object> methods) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, given) -> methods.apply(method.getName(), given)));
    }
}
