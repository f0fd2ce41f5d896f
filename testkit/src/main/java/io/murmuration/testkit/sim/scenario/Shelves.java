package io.murmuration.testkit.sim.scenario;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.machine.Answer;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Index;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.RowPage;
import io.murmuration.machine.RowRange;
import io.murmuration.machine.Rows;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.Batches;
import io.murmuration.machine.internal.Cells;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Incarnations;
import io.murmuration.machine.internal.IndexStates;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.Workload;
import io.murmuration.testkit.sim.model.OlderWorkload;
import io.murmuration.testkit.sim.model.OperatorCall;
import io.murmuration.testkit.sim.model.Redeployment;
import io.murmuration.testkit.sim.model.States;
import io.murmuration.testkit.sim.node.EntityReads;
import io.murmuration.testkit.sim.node.TableProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Defines the built-in machine with rows, indices and requests. A shelf keeps a copy of its rows in the entity, as a
 * model of them. A clerk asks shelves to store items, and remembers which answers it awaits. Some orders delete their
 * clerk, whose answers must not reach the next one. Releases add and remove indices, with machine versions in some
 * seeds and without them in the others.
 */
public final class Shelves implements Workload {
    /** Keys that are prefixes of each other, need escaping, or are ordered differently in UTF-16 and UTF-8. */
    private static final List<String> KEYS = List.of("a", "a\0", "a/b", "\uff21", "\ud83d\udc5b");

    private static final Table<Item> ITEMS = Table.of("items", Item.class);
    private static final Index<Item, Integer> WEIGHT =
            ITEMS.index("weight", item -> item.weight() == 0 ? null : item.weight());
    private static final Index<Item, Boolean> EVEN =
            ITEMS.index("even", item -> item.weight() % 2 == 0).addedIn(1);
    private static final Index<Clerk, Boolean> BUSY =
            Index.of("busy", Clerk.class, clerk -> !clerk.awaited().isEmpty()).addedIn(1);

    private static final Index<Shelf, Integer> COUNT =
            Index.of("count", Shelf.class, shelf -> shelf.model().size());
    private static final List<String> REBUILT =
            List.of("items.size", "items.size", "items.size", "items.weight", "busy", "unknown");

    /** The number of sizes in a release that has no index of them. */
    private static final int UNINDEXED = 1;

    private static final int WEIGHT_MAX = 9;

    /** Such items are stored although their command is rejected. */
    private static final int KEPT_WEIGHT = WEIGHT_MAX + 2;

    /** A clerk's request for such items uses an invalid row key. */
    private static final int REFUSED_WEIGHT = -WEIGHT_MAX - 2;

    private final boolean sharded;
    private final List<String> keys;
    private final int shards;
    private final int backlog;

    /** Into how many sizes each release divides the items. Empty if the releases have machine versions instead. */
    private final List<Integer> sizes;

    public record Item(int weight) {}

    public record Shelf(TreePMap<String, Item> model)
            implements TableProfile.FewEntities, Batches.Small, Redeployment.SameFolds {}

    /** Only the initial clerk has not {@code ordered}. */
    record Clerk(TreePSet<Long> awaited, boolean surprised, boolean ordered) {}

    record TooHeavy(long ticket) {}

    sealed interface ToShelf {
        String shelf();
    }

    /** Replies with the ticket. */
    record Store(String shelf, List<String> items, int weight, long ticket)
            implements ToShelf, Command<Long>, Rejects<TooHeavy> {}

    /** Removes the heaviest item, which it finds in the index, and may then throw. */
    record Take(String shelf, boolean fails) implements ToShelf, Command<List<Item>> {}

    record Clear(String shelf, int millis) implements ToShelf, Command<Void> {}

    record Order(String clerk, Store store) implements Command<Void> {}

    record Look(String shelf, int weight) implements Query<RowPage<Item>> {}

    record Find(int weight, int limit) implements Query<RowPage<Item>> {}

    record LookBySize(String shelf, int weight) implements Query<Sized> {}

    record FindBySize(int weight) implements Query<Sized> {}

    /** The items that have the size of a weight, on one shelf or, if its key is empty, on all. */
    record Sized(String shelf, int weight, int sizes, RowPage<Item> page) implements EntityReads.Modeled {
        @Override
        @SuppressWarnings("unchecked") // the state is that of this machine
        public boolean isTrueOf(Object state) {
            return modelOf((Entities<Shelf>) state).stream()
                    .filter(item -> shelf.isEmpty() || shelf.equals(item.entity()))
                    .filter(item -> (item.value().weight() - weight) % sizes == 0)
                    .limit(page.next().isPresent() ? page.entries().size() : Long.MAX_VALUE)
                    .toList()
                    .equals(page.entries());
        }
    }

    record HowMany(int weight) implements Query<Counted> {}

    /** The number of items of at least a weight. */
    record Counted(int weight, RowCount count) implements EntityReads.Modeled {
        @Override
        @SuppressWarnings("unchecked") // the state is that of this machine
        public boolean isTrueOf(Object state) {
            long expected = modelOf((Entities<Shelf>) state).stream()
                    .filter(item ->
                            item.value().weight() >= weight && item.value().weight() != 0)
                    .count();
            return count.equals(new RowCount(expected, true));
        }
    }

    record Busy() implements Query<RowPage<Clerk>> {}

    record Clerks(String from) implements Query<Page<Clerk>> {}

    /** Chooses the number of keys and shards, the limit of the backlog, and the releases. */
    public Shelves(long seed, boolean sharded) {
        SimRandom random = SimRandom.named(seed, "shelves");
        this.sharded = sharded;
        this.keys = KEYS.subList(0, random.nextInt(2, KEYS.size() + 1));
        this.shards = random.nextInt(2, 4);
        this.backlog = random.chance(0.7) ? 40 : 200;
        this.sizes = sharded || random.nextBoolean()
                ? List.of()
                : random.chance(0.7) ? List.of(3, UNINDEXED, 3, 3, 3, 3, 2) : List.of(3, UNINDEXED, 3, 3);
    }

    /** The releases of a single group, oldest first. */
    public List<StateMachine<Entities<Shelf>>> releases() {
        return sizes.isEmpty()
                ? List.of(release(0, UNINDEXED), release(1, UNINDEXED), release(2, UNINDEXED))
                : sizes.stream().map(count -> release(1, count)).toList();
    }

    public ShardedGroup<Entities<Shelf>> service() {
        return ShardedGroup.of(
                "shelves", release(1, UNINDEXED), ShardSettings.ofShards(shards).withReplicationFactor(3));
    }

    /** The machine of version 0, 1 or 2. */
    private StateMachine<Entities<Shelf>> release(int version, int sizeCount) {
        EntityBuilder<Clerk> clerks = Entities.startingFrom(
                        new Clerk(TreePSet.empty(), false, false), Order.class, Order::clerk)
                .onRows(Order.class, Shelves::order)
                .onAnswer(Store.class, Shelves::stored)
                .pagingRows(Busy.class, busy -> BUSY.is(true).limitedTo(2), (page, busy) -> page)
                .paging(Clerks.class, query -> new KeyRange(query.from(), Optional.empty(), 2), (page, query) -> page);
        EntityBuilder<Shelf> shelves = Entities.startingFrom(new Shelf(TreePMap.empty()), ToShelf.class, ToShelf::shelf)
                .table(ITEMS)
                .index(WEIGHT)
                .onRows(Store.class, Shelves::store)
                .onRows(Take.class, Shelves::take)
                .on(Clear.class, Shelves::clear)
                .answeringRows(Look.class, Look::shelf, (shelf, rows, look) -> rows.page(range(look.weight())))
                .pagingRows(Find.class, find -> range(find.weight()).limitedTo(find.limit()), (page, find) -> page)
                .counting(
                        HowMany.class,
                        query -> WEIGHT.atLeast(query.weight()),
                        (count, query) -> new Counted(query.weight(), count));
        addSizes(shelves, sizeCount);
        if (!sharded) {
            shelves.version(version, (from, to) -> new Store(KEYS.get(0), KEYS, to, 0));
        }
        if (version > 0) {
            clerks.index(BUSY);
            shelves.index(version == 1 ? EVEN : EVEN.removedIn(2));
        }
        return shelves.kind("clerks", clerks)
                .version(version)
                .limitingEffects(backlog, 64L << 20)
                .rejectingOnException()
                .build();
    }

    /** No fold reads these indices, so any release may lack or change them. */
    private static void addSizes(EntityBuilder<Shelf> shelves, int count) {
        Index<Item, Integer> size = ITEMS.index("size", item -> Math.floorMod(item.weight(), count));
        if (count != UNINDEXED) {
            shelves.index(size).index(COUNT);
        }
        Function<Integer, RowRange<Item>> range =
                weight -> count == UNINDEXED ? ITEMS.all() : size.is(Math.floorMod(weight, count));
        shelves.answeringRows(
                        LookBySize.class,
                        LookBySize::shelf,
                        (shelf, rows, look) ->
                                new Sized(look.shelf(), look.weight(), count, rows.page(range.apply(look.weight()))))
                .pagingRows(
                        FindBySize.class,
                        find -> range.apply(find.weight()),
                        (page, find) -> new Sized("", find.weight(), count, page));
    }

    private static RowRange<Item> range(int weight) {
        RowRange<Item> range = switch (Math.floorMod(weight, 5)) {
            case 0 -> ITEMS.all();
            case 1 -> EVEN.is(true);
            case 2 -> WEIGHT.atLeast(weight);
            case 3 -> WEIGHT.below(weight);
            default -> WEIGHT.between(weight - 4, weight + 4);
        };
        return weight % 2 == 0 ? range : range.descending();
    }

    private static Applied<Shelf, Long> store(Shelf shelf, Rows rows, Store store, Meta meta) {
        TreePMap<String, Item> model = shelf.model();
        for (String key : store.items()) {
            rows.put(ITEMS, isRefused(store) ? "" : key, new Item(store.weight()));
            model = model.plus(key, new Item(store.weight()));
        }
        if (store.weight() == KEPT_WEIGHT) {
            rows.keepOnRejection();
            return Applied.rejectedWith(new Shelf(model), new TooHeavy(store.ticket()));
        }
        return store.weight() > WEIGHT_MAX
                ? Applied.rejectedWith(shelf, new TooHeavy(store.ticket()))
                : Applied.of(new Shelf(model), store.ticket());
    }

    private static boolean isRefused(Store store) {
        return store.weight() == REFUSED_WEIGHT && store.ticket() > 0;
    }

    private static Applied<Shelf, List<Item>> take(Shelf shelf, Rows rows, Take take, Meta meta) {
        RowPage<Item> heaviest = rows.page(WEIGHT.all().descending().limitedTo(1));
        List<String> taken = heaviest.entries().stream().map(RowPage.Entry::key).toList();
        taken.forEach(key -> rows.delete(ITEMS, key));
        if (take.fails()) {
            throw new IllegalStateException("a planted bug");
        }
        TreePMap<String, Item> model = shelf.model().minusAll(taken);
        long indexed =
                model.values().stream().filter(item -> item.weight() != 0).count();
        if (!rows.count(WEIGHT.all(), 2).equals(new RowCount(Math.min(indexed, 2), indexed <= 2))) {
            model = model.plus("miscounted", new Item(0)); // An exception would only reject the command.
        }
        return Applied.of(new Shelf(model), heaviest.values());
    }

    private static Applied<Shelf, Void> clear(Shelf shelf, Clear clear, Meta meta) {
        return clear.millis() == 0
                ? Applied.of(shelf).delete()
                : Applied.of(shelf).schedule("clear", Duration.ofMillis(clear.millis()), new Clear(clear.shelf(), 0));
    }

    private static Applied<Clerk, Void> order(Clerk clerk, Rows rows, Order order, Meta meta) {
        Store store = order.store();

        Applied<Clerk, Void> result = Applied.of(new Clerk(clerk.awaited().plus(meta.index()), clerk.surprised(), true))
                .request(order.clerk(), new Store(store.shelf(), store.items(), store.weight(), meta.index()));
        return clerk.ordered() && store.weight() % 3 == 0 ? result.delete() : result;
    }

    private static Applied<Clerk, Void> stored(Clerk clerk, Rows rows, Store store, Answer<Long> answer, Meta meta) {
        if (!clerk.ordered()) { // a deleted clerk sometimes asks once more
            return store.weight() > 0
                    ? Applied.of(clerk)
                            .request(store.shelf(), new Store(store.shelf(), store.items(), 0, store.ticket()))
                    : Applied.of(clerk);
        }
        boolean right = clerk.awaited().contains(store.ticket())
                && (answer.outcome() == Answer.Outcome.UNKNOWN || isExpected(answer, store));
        return Applied.of(new Clerk(clerk.awaited().minus(store.ticket()), clerk.surprised() || !right, true));
    }

    private static boolean isExpected(Answer<Long> answer, Store store) {
        if (isRefused(store)) {

            return !answer.accepted() && answer.refused();
        }
        Answer<Long> expected = store.weight() > WEIGHT_MAX
                ? new Answer<>(Answer.Outcome.REJECTED, null, new TooHeavy(store.ticket()))
                : new Answer<>(Answer.Outcome.ACCEPTED, store.ticket(), null);
        return answer.equals(expected) && !answer.refused();
    }

    /** Whether an index waits for an operator only if releases differ in its function. */
    public boolean invalidatesOnlyChanges(Entities<Shelf> shelves) {
        IndexStates indices = IndexStates.read(States.cells(shelves));
        return indices.problems().keySet().stream()
                .allMatch(id -> indices.building().contains(id) || (id.equals("items.size") && sizes.contains(2)));
    }

    private static List<RowPage.Entry<Item>> modelOf(Entities<Shelf> shelves) {
        List<RowPage.Entry<Item>> expected = new ArrayList<>();
        for (Page.Entry<Shelf> shelf : shelves.page(KeyRange.all()).entries()) {
            shelf.entity().model().entrySet().stream()
                    .sorted(Map.Entry.comparingByKey(KeyRange::compare))
                    .forEach(item -> expected.add(new RowPage.Entry<>(shelf.key(), item.getKey(), item.getValue())));
        }
        return expected;
    }

    public static boolean rowsMatch(Entities<Shelf> shelves) {
        List<RowPage.Entry<Item>> found = new ArrayList<>();
        for (Optional<String> next = Optional.of(""); next.isPresent(); ) {
            RowPage<Item> page = shelves.rows(ITEMS.all().continuingAt(next));
            found.addAll(page.entries());
            next = page.next();
        }
        return found.equals(modelOf(shelves));
    }

    public static boolean answersMatch(Entities<Shelf> state) {
        List<Clerk> clerks = state.kind("clerks", Clerk.class).page(KeyRange.all()).entries().stream()
                .map(Page.Entry::entity)
                .toList();
        return clerks.stream().noneMatch(Clerk::surprised)
                && clerks.stream().mapToInt(clerk -> clerk.awaited().size()).sum()
                        == Incarnations.awaitedIn((Cells) ((EntityState<?>) state).table()).stream()
                                .map(Incarnations.Awaited::incarnation)
                                .filter(List.of(Incarnations.ANY, Incarnations.DEFAULT)::contains)
                                .count();
    }

    /** The workload of a single group. An older release could change its indices only with a machine version. */
    public Workload workload() {
        return sizes.isEmpty()
                ? new OlderWorkload(this, FeatureLevel.CHECKED_REPLAY, (random, _) -> storedCommand(random))
                : this;
    }

    private Command<?> storedCommand(RandomGenerator random) {
        return new Store(key(random), List.of(key(random)), random.nextInt(-WEIGHT_MAX, WEIGHT_MAX + 2), 0);
    }

    @Override
    public Command<?> next(RandomGenerator random, int caller) {
        String key = key(random);
        if (!sharded && random.nextInt(25) == 0) {
            return new OperatorCall(SystemCommand.Kind.DISCARD_EFFECT, random.nextBoolean() ? key : "answer/" + key);
        }
        if (!sizes.isEmpty() && random.nextInt(50) == 0) {
            return new OperatorCall(SystemCommand.Kind.REBUILD_INDEX, REBUILT.get(random.nextInt(REBUILT.size())));
        }
        Store store = new Store(
                key(random),
                random.ints(random.nextInt(1, 3), 0, KEYS.size())
                        .mapToObj(KEYS::get)
                        .toList(),
                weight(random),
                0);
        return switch (random.nextInt(10)) {
            case 0 -> new Clear(key, random.nextBoolean() ? 0 : random.nextInt(500));
            case 1, 2 -> new Take(key, random.nextInt(5) == 0);
            case 3, 4, 5 -> new Order(key, store);
            default -> store;
        };
    }

    @Override
    public @Nullable Query<?> query(RandomGenerator random, int caller) {
        return switch (random.nextInt(sizes.isEmpty() ? 8 : 12)) {
            case 0, 1 -> new Look(key(random), weight(random));
            case 2, 3, 4 -> new Find(weight(random), random.nextInt(1, 8));
            case 5 -> new Busy();
            case 6 -> new Clerks(key(random));
            case 8, 9 -> new LookBySize(key(random), weight(random));
            case 10, 11 -> new FindBySize(weight(random));
            default -> random.nextBoolean() ? new HowMany(weight(random)) : null;
        };
    }

    private static int weight(RandomGenerator random) {
        return random.nextInt(-WEIGHT_MAX - 3, WEIGHT_MAX + 3);
    }

    private String key(RandomGenerator random) {
        return keys.get(random.nextInt(keys.size()));
    }
}
